# shellcheck shell=bash disable=SC2034,SC2016 # scripts/test/computers reads the variables, and alice expands hers
# Debian's unstable release, whose libraries, libvirt and QEMU are as new as those of Ubuntu and Fedora.
SUITE=sid INCLUDE=libvirt-daemon-driver-lxc MINUTES=60 USES_KVM=yes

try() {
    [[ $(/sbin/ldconfig --print-cache) != *libxml2.so.2\ * ]]
    run 'lab --version && virsh -c qemu:///system version'
    serves_on_two_machines
    run 'machine rm -y n1 n2'
    run 'lab up one-node.yaml'
    rewinds
    run 'lab down one-node.yaml'
    nothing_is_left
}
