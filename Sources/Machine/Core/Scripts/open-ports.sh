# shellcheck shell=sh
# Opens the ports of the engine and of Swarm mode, if firewalld or ufw is on.
set -eu
if systemctl is-active -q firewalld; then
    set -- --add-port=2376-2377/tcp --add-port=7946/tcp --add-port=7946/udp --add-port=4789/udp --add-protocol=esp
    firewall-cmd -q "$@"
    firewall-cmd -q --permanent "$@"
elif grep -qs '^ENABLED=yes' /etc/ufw/ufw.conf; then
    ufw allow 2376,2377,7946/tcp
    ufw allow 4789,7946/udp
    ufw allow proto esp from any
fi
