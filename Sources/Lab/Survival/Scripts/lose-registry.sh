# shellcheck shell=bash
# lose-registry on|off: lets the engine reach no registry and removes the images that no container uses, or lets it pull again.
set -e
if [ "$1" = off ]; then exec sudo nft delete table inet lab_registry; fi
read -r _ _ gateway _ < <(ip route show default)
sudo nft "add table inet lab_registry; add chain inet lab_registry output { type filter hook output priority 0; }
    add rule inet lab_registry output ip daddr $gateway tcp flags syn / syn,ack reject with tcp reset
    add rule inet lab_registry output tcp dport { 443, 5000 } reject with tcp reset"
docker image prune --all --force >/dev/null
