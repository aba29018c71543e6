# shellcheck shell=bash disable=SC2034,SC2016 # scripts/test/computers reads the variables, and alice expands hers
# Debian 13 with the traits of Fedora: the RPM packages, and SELinux. Debian's policy is not Fedora's, and forbids much of what its own
# services do. So it is enforced only for virtlogd, which Fedora's confines in the same way.
FORMAT=rpm INCLUDE=libvirt-daemon-driver-lxc,rpm,selinux-basics,selinux-policy-default,setools MINUTES=60 CPUS=2
PARAMETERS='security=selinux selinux=1 enforcing=1'

prepare() {
    chroot "$1" sh -e <<'END'
policy=$(ls /etc/selinux/default/policy/policy.*)
seinfo -x -a domain "$policy" | awk '$1 ~ /_t$/ && $1 != "virtlogd_t" { print "(typepermissive " $1 ")" }' >/var/tmp/lenient.cil
semodule --noreload --install /var/tmp/lenient.cil
rm -f /.autorelabel
setfiles -F -c "$policy" -e /proc -e /sys -e /dev /etc/selinux/default/contexts/files/file_contexts /
END
}

try() {
    [[ $(getenforce) == Enforcing ]]
    # Debian's policy has no domain for the scripts of packages.
    rpm --install --noplugins --nodeps /opt/*.rpm
    [[ -d /run/lock/swarmlab ]]
    rpm --verify --nodeps swarmlab swarmlab-images
    prints '23 steps, 23 passed' 'lab run --light tutorial-3-nodes'
    virtual_machine_starts
    nothing_is_left
    rpm --erase --noplugins swarmlab swarmlab-images
    [[ ! -e /usr/bin/lab && ! -e /usr/share/swarmlab ]]
}

# A machine that is emulated twice would take too long to boot.
virtual_machine_starts() {
    local virsh=(virsh -c qemu:///system)
    su - alice -c 'exec machine create --cold --orchestrator engine v1' | cat &
    eventually 900 eval '"${virsh[@]}" list --name | grep -q v1 || ! kill -0 $!'
    eventually 120 eval '"${virsh[@]}" domstate v1@alice | grep -qx running'
    [[ -e /var/log/libvirt/qemu/v1@alice.console ]]
    pkill -INT -u alice -x machine
    wait $! || :
    # The policy forbids a log beside the disks.
    printf '%s' "<domain type='qemu'><name>v2</name><memory>65536</memory><os><type>hvm</type></os><devices>
        <serial type='null'><log file='/var/lib/libvirt/images/swarmlab/v2.console'/></serial></devices></domain>" >/root/v2.xml
    if OUTPUT=$("${virsh[@]}" create /root/v2.xml 2>&1); then return 1; fi
    [[ $OUTPUT == *'v2.console: Permission denied'* ]]
}
