# shellcheck shell=bash disable=SC2034,SC2016 # scripts/test/computers reads the variables, and alice expands hers
# Debian 12. The emulated processor has KVM, so virtual machines are accelerated, and AppArmor confines them. A lab has to survive a
# rewind, a corrected clock, sleep and a reboot.
SUITE=bookworm INCLUDE=libvirt-daemon-driver-lxc MINUTES=60 USES_KVM=yes

try() {
    keep_timers_going
    if is_first_boot; then
        is_ordinary
        virsh -c qemu:///system capabilities | grep '<model>apparmor</model>'
        run 'lab run one-node.yaml'
        # The lab's template serves these, too.
        run 'machine create m1 m2'
        prints '^m2$' 'machine ssh m2 hostname'
        OUTPUT=$(as_user 'machine doctor')
        [[ $OUTPUT == *'KVM: runs a kernel'*'forks: share the memory'*'"create --light" works'* ]]
        run 'machine rm -y m1 m2'
        # The lab is created while the clock is fast, and survives the correction.
        date --set '12 hours'
        run 'lab up one-node.yaml'
        date --set '12 hours ago'
        eventually 120 lab_is_well
        rewinds
        rtcwake --utc --mode mem --seconds 300
        eventually 120 lab_is_well
        reboot_once
    fi
    run 'lab up one-node.yaml'
    eventually 120 lab_is_well
    run 'lab down one-node.yaml'
    nothing_is_left
}

# Checks the swarm and the clock of the lab's machine.
lab_is_well() {
    local seconds
    prints 'Ready.*Leader' 'lab exec one-node.yaml -- docker node ls' || return
    seconds=$(as_user 'lab exec one-node.yaml -- date +%s' | grep -o '[0-9]*$')
    ((seconds > EPOCHSECONDS - 60 && seconds < EPOCHSECONDS + 60))
}
