# shellcheck shell=bash disable=SC2034,SC2016 # scripts/test/computers reads the variables, and alice expands hers
# Debian 12. A lab has to survive a corrected clock, a rewind, sleep and a reboot.
#
# Its machine is a light one, because emulated KVM can need minutes for a kernel alone. ForkTests checks a virtual machine's clock.
SUITE=bookworm INCLUDE=libvirt-daemon-driver-lxc MINUTES=60

try() {
    local task
    if is_first_boot; then
        # The lab is created while the clock is fast, and survives the correction.
        date --set '12 hours'
        run 'lab up --light one-node.yaml'
        date --set '12 hours ago'
        eventually 120 lab_is_well
        rewinds
        run 'lab exec one-node.yaml -- docker service create --detach --name web busybox sleep 100000'
        eventually 600 has_task
        task=$(running_task)
        # QEMU's alarm does not end the lighter mode "freeze".
        rtcwake --utc --mode mem --seconds 120
        eventually 120 lab_is_well
        [[ $(running_task) == "$task" ]]
        reboot_once
    fi
    run 'lab up --light one-node.yaml'
    eventually 120 lab_is_well
    eventually 600 has_task
    run 'lab down one-node.yaml'
    nothing_is_left
}

# Checks the swarm, and the certificates with which a client reaches the engine.
lab_is_well() {
    prints 'Ready.*Leader' 'lab exec one-node.yaml -- docker node ls' && prints 'Running.* v[0-9]' 'machine ls --timeout 60'
}

running_task() { as_user 'lab exec one-node.yaml -- docker ps --format "{{.Names}}"' | grep -o 'web\.1\..*'; }
has_task() { running_task >/dev/null; }
