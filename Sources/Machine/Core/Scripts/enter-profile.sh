# shellcheck shell=sh
# Moves this shell to an AppArmor profile that allows everything, and that all programs inherit. Loads it first if necessary.
#
# Otherwise the host's profiles for its own curl, tar or busybox attach to each program of that path, even in a container. The name
# lets libvirtd send signals.
if [ "$(cat /sys/module/apparmor/parameters/enabled)" = Y ] && ! echo changeprofile libvirt-swarmlab >/proc/self/attr/apparmor/current; then
    unshare --mount sh -c 'mount -t securityfs securityfs /sys/kernel/security; apparmor_parser --replace --skip-cache' <<END || :
profile libvirt-swarmlab flags=(attach_disconnected, mediate_deleted, complain) {
    capability, network, unix, dbus, signal, ptrace, mount, remount, umount, pivot_root, change_profile,
    /{,**} rwlkmix,
}
END
    echo changeprofile libvirt-swarmlab >/proc/self/attr/apparmor/current || :
fi 2>/dev/null
