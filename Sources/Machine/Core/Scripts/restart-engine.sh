# shellcheck shell=bash
# Restarts the engine with new settings, and prints its own reason if it fails.
systemctl daemon-reload
systemctl reset-failed docker.service docker.socket
systemctl restart docker.service 2>/dev/null && docker version >/dev/null && exit
journalctl -u docker -n 40 --no-pager -o cat | grep -Ev 'level=(debug|info|warning)|^$|docker.service' | tail -n 5
exit 1
