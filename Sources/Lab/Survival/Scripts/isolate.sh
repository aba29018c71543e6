# shellcheck shell=bash
# isolate on|off CONTAINER...: drops all packets that reach containers from outside, or ends that.
rules='add table ip lab_away; delete table ip lab_away'
[ "$1" = off ] || rules='add table ip lab_away; add chain ip lab_away input { type filter hook input priority -200; }
    add rule ip lab_away input iifname != "lo" drop'
shift
for container; do
    pid=$(docker inspect --format '{{.State.Pid}}' "$container") && [ "$pid" != 0 ] || continue
    # The rules would cut off the node itself.
    [ "$(sudo readlink "/proc/$pid/ns/net")" != "$(readlink /proc/self/ns/net)" ] || continue
    sudo nsenter --target "$pid" --net nft "$rules" || exit
done
