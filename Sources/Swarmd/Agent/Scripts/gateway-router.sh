# shellcheck shell=sh
# gateway-router NAMESPACE ADDRESS/LENGTH GATEWAY MTU: creates the router of GatewayLayer in a network namespace at the file NAMESPACE.
# gateway-router NAMESPACE: removes it.
set -eu
namespace=$1
for link in swg-overlay swg-bridge; do [ ! -e /sys/class/net/$link ] || ip link delete $link; done
[ ! -e "$namespace" ] || { umount "$namespace" || :; rm "$namespace"; }
[ $# -gt 1 ] || exit 0

: >"$namespace"
unshare --net="$namespace" sh -c 'cd /proc/sys/net/ipv4 && echo 1 >ip_forward && echo 0 >conf/all/rp_filter && echo 0 >conf/default/rp_filter'
# Without ARP, a frame goes to the sender's own MAC address. The inner link therefore needs no IP addresses.
ip -batch - <<END
link add swg-overlay address 02:53:00:00:00:01 mtu $4 arp off type veth peer name inner address 02:53:00:00:00:01 mtu $4 netns $namespace
link add swg-bridge mtu $4 master docker_gwbridge type veth peer name outer mtu $4 netns $namespace
link set swg-bridge up
END
nsenter --net="$namespace" ip -batch - <<END
link set lo up
link set inner arp off up
link set outer up
address add $2 dev outer
route add default via $3
END
nsenter --net="$namespace" nft -f - <<END
table ip router {
    chain source { type nat hook postrouting priority srcnat; oifname outer masquerade; }
    chain forward { type filter hook forward priority filter; ct state established,related accept; iifname inner ct state new accept; drop; }
}
END
# Last, because it marks the router as complete.
ip link set swg-overlay up
