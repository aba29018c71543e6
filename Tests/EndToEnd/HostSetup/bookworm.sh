# shellcheck shell=bash disable=SC2034,SC2016 # scripts/test/computers reads the variables, and alice expands hers
# Debian 12. The emulated processor has KVM, so virtual machines are accelerated, and AppArmor confines them.
SUITE=bookworm INCLUDE=libvirt-daemon-driver-lxc MINUTES=60 USES_KVM=yes

try() {
    is_ordinary
    virsh -c qemu:///system capabilities | grep '<model>apparmor</model>'
    run 'lab run one-node.yaml'
    # The lab's template serves these, too.
    run 'machine create m1 m2'
    prints '^m2$' 'machine ssh m2 hostname'
    OUTPUT=$(as_user 'machine doctor')
    [[ $OUTPUT == *'KVM: runs a kernel'*'forks: share the memory'*'"create --light" works'* ]]
    run 'machine rm -y m1 m2'
    nothing_is_left
}
