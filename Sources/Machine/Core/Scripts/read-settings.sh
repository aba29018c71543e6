# shellcheck shell=sh
# read-settings FILE...: prints each file in base64 on one line, then "proxy" if a TLS proxy is in front of the engine.
for file; do
    [ ! -f "$file" ] || head -c 262144 "$file" | base64 | tr -d '\n'
    echo
done
[ ! -e /etc/systemd/system/docker-tls.socket ] || echo proxy
