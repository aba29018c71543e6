# shellcheck shell=sh
# first-boot USER KEY HOSTS_LINE DISKS MACS: gives a cloud image the login of this program. cloud-init runs it early in each boot.
set -eu
user=$1 key=$2
# What the user's set-up changes later must stay changed.
mark=/var/lib/cloud/instance/swarmlab
[ ! -e $mark ] || exit 0

getent group "$user" >/dev/null || groupadd "$user"
# Without PAM, sshd refuses an account whose password is locked with "!".
getent passwd "$user" >/dev/null || useradd --create-home --gid "$user" --shell /bin/bash --password '*' "$user"
home=$(getent passwd "$user" | cut -d: -f6)
mkdir -p "$home/.ssh" /etc/sudoers.d
echo "$key" >>"$home/.ssh/authorized_keys"
chmod -R go= "$home/.ssh"
chown -R "$user:" "$home/.ssh"
(umask 337 && echo "$user ALL=(ALL) NOPASSWD:ALL" >/etc/sudoers.d/swarmlab)
! command -v restorecon >/dev/null || restorecon -R "$home" /etc/sudoers.d || :
echo "$3" >>/etc/hosts

# On Ubuntu 26.04, the initramfs brings a NIC up before cloud-init can rename it, so it stays unconfigured (Launchpad bug 2136392).
index=0
for mac in $5; do
    if [ ! -e /sys/class/net/eth$index ] && file=$(grep -lx "$mac" /sys/class/net/*/address); then
        device=$(basename "${file%/address}")
        { ip link set "$device" down && ip link set "$device" name eth$index && ip link set eth$index up; } || :
    fi
    index=$((index + 1))
done

# The names of the other machines have no domain, and systemd-resolved does not ask the name server for such names.
# With LLMNR, it would also find their link-local IPv6 addresses, over which connections pass network faults.
if [ -d /run/systemd/resolve ]; then
    mkdir -p /etc/systemd/resolved.conf.d
    printf '[Resolve]\nResolveUnicastSingleLabel=yes\nLLMNR=no\n' >/etc/systemd/resolved.conf.d/swarmlab.conf
    systemctl --no-block try-restart systemd-resolved
fi
# The daily jobs would lock the packages and change them, in all machines at once when a rewind moves their clocks.
for timer in apt-daily apt-daily-upgrade dnf-makecache dnf-automatic; do
    [ ! -L /etc/systemd/system/timers.target.wants/$timer.timer ] || systemctl --quiet --no-reload --no-block disable --now $timer.timer
done
# Further disks have the same names as in the guest image.
if [ "$4" != 0 ]; then
    echo 'SUBSYSTEM=="block", KERNEL=="vd*", ENV{ID_SERIAL}=="sd[b-z]", SYMLINK+="$env{ID_SERIAL}%n"' >/etc/udev/rules.d/70-swarmlab.rules
    udevadm control --reload
    udevadm trigger --subsystem-match=block
fi
touch $mark
