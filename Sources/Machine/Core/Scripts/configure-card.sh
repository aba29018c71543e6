# shellcheck shell=sh
# configure-card NAME MAC ADDRESS/LENGTH MTU: configures a further network card, now and for each start.
set -eu
printf '[Match]\nName=%s\n\n[Link]\nMTUBytes=%s\n\n[Network]\nAddress=%s\nLinkLocalAddressing=no\nIPv6AcceptRA=no\n' "$1" "$4" "$3" \
    >"/etc/systemd/network/06-$1.network"
rm -f /etc/systemd/network/10-eth0.link
# A fork has the MAC address of its template.
ip link set dev "$1" address "$2" mtu "$4" up
ip address replace "$3" broadcast + dev "$1"
sync -f /etc
