# shellcheck shell=sh
# prepare-kernel LIMIT [MODULE...]: sets the limit of inotify instances, unless it is 0, and loads modules.
[ "$1" = 0 ] || echo "$1" >/proc/sys/fs/inotify/max_user_instances
shift
for module; do
    modprobe "$module" && [ "$module" = br_netfilter ] || continue
    # The module would send the traffic of all bridges of this computer through its firewall, which did not see it before.
    for setting in /proc/sys/net/bridge/bridge-nf-call-*; do echo 0 >"$setting"; done
done
