# shellcheck shell=bash disable=SC2034,SC2016 # scripts/test/computers reads the variables, and alice expands hers
# QEMU for ARM without recommended packages, such as the firmware of network cards. The programs themselves are not built for ARM here,
# so libvirt gets a recorded domain (HostObstacleTests).
INCLUDE=qemu-system-arm

try() {
    local domain=/opt/swarmlab/Tests/EndToEnd/HostSetup/support/arm64.xml
    # The package for x86 needs the firmware.
    dpkg --purge --force-depends ipxe-qemu
    cd /var/lib/libvirt/images || return
    head -c 4096 /dev/zero | tee kernel >initrd
    qemu-img create -f qcow2 n1.qcow2 1G
    grep -v '<rom ' $domain >/tmp/former.xml
    fails_with 'failed to find romfile' 'virsh -c qemu:///system create --paused /tmp/former.xml'
    run "virsh -c qemu:///system create --paused $domain"
}
