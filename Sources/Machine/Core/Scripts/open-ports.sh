# shellcheck shell=sh
# Opens the ports of the engine and of Swarm mode, if firewalld or ufw is on.
set -eu
while [ "$(systemctl is-active firewalld)" = activating ]; do sleep 1; done
if systemctl is-active -q firewalld; then
    for rule in --add-port=2376/tcp --add-service=docker-swarm; do
        firewall-cmd -q --permanent $rule
        firewall-cmd -q $rule
    done
elif grep -qs '^ENABLED=yes' /etc/ufw/ufw.conf; then
    ufw allow 2376,2377,7946/tcp
    ufw allow 4789,7946/udp
    ufw allow proto esp from any
fi
