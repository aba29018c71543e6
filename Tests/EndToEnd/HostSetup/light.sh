# shellcheck shell=bash disable=SC2034,SC2016 # scripts/test/computers reads the variables, and alice expands hers
# Debian 13 as it is after its installation, with a service on two light machines.
INCLUDE=libvirt-daemon-driver-lxc

try() {
    is_ordinary
    local before
    before=$(traces)
    run 'echo "{name: own, defaults: {role: none, create: steps}, machines: {n1: {}, n2: {}}}" >own.yaml && lab up --light own.yaml'
    serves_on_two_machines
    prints 'Created checkpoint' 'lab checkpoint own frozen'
    prints '^web\..* / 64MiB$' 'machine ssh n2 "docker stats --no-stream --format \"{{.Name}} {{.MemUsage}}\""'
    prints '^Mem: +1024 +[1-9][0-9]+ ' 'machine ssh n2 free -m'
    prints docker_gwbridge 'machine ssh n2 docker network ls'
    # The kernel is prepared, and the bridges of this computer are as unfiltered as before.
    (($(cat /proc/sys/fs/inotify/max_user_instances) >= 1024 && $(cat /proc/sys/net/bridge/bridge-nf-call-iptables) == 0))
    run 'machine kill n2'
    # libvirt misses the container's group if systemd was the first to remove it.
    OUTPUT=$(virsh -c lxc:///system destroy n1@alice 2>&1) || tee /dev/stderr <<<"$OUTPUT" | grep -qE 'fs/cgroup/.*No such (file|device)'
    eventually 30 eval '! pgrep -a "dockerd|httpd"'
    run 'lab down own'
    nothing_is_left
    # A lab on a closed network, and a machine in an instance, are still there.
    run 'echo "{name: last, allow: [none], machines: {m1: {role: none}}}" >own.yaml && lab up --light own.yaml && rm own.yaml'
    run 'machine -s ~/.docker/machine/instances/job7 create --light n1'
    prints '^Removed the storage pool' 'machine uninstall -y'
    diff <(grep -v /swarmlab/base- <<<"$before" | grep -vx /var/lib/libvirt/images/swarmlab) <(traces)
}
