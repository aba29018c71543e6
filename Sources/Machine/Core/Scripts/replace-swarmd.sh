# shellcheck shell=sh
# replace-swarmd [PATH BASE64]...: replaces swarmd by the program `new`, and its units by these files in new-units. If the new one does
# not start, the old one returns.
set -eu
cd /usr/lib/swarmd
rm -rf old new-units
while [ $# -gt 0 ]; do
    mkdir -p "${1%/*}"
    echo "$2" | base64 -d >"$1"
    shift 2
done
chmod 755 new
restart() {
    cp -r units/. /run/systemd/system/ && systemctl daemon-reload || return
    # A version without this unit opens the socket itself.
    [ -e units/docker-clients.socket ] || systemctl stop docker-clients.socket 2>/dev/null || :
    systemctl restart swarmd.service
}
mkdir old
mv swarmd units old
mv new swarmd
mv new-units units
if ! restart; then
    journalctl -u swarmd -n 15 --no-pager -o cat >&2
    rm -rf swarmd units
    mv old/* .
    restart || :
    exit 1
fi
rm -rf old
