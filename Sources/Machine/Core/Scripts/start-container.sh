# shellcheck shell=sh
# The first program of a container: creates the machine's files at its first start, then becomes `container-init`.
#
# libvirt mounts the image read-only at `/`, this folder at `/mnt`, and the shared program at `/mnt/shared`. The file `identity`
# disappears last, so that an interrupted first start begins again.
#
# With version 2 of cgroups, the machine moves to a group beside libvirt's. That one has a filter for devices which forbids the
# filters of the engine's containers, and libvirt's supervisor, whose presence keeps limits from applying to groups below. Without
# systemd-machined, libvirt neither ends nor removes the new group: so the machine dies with its supervisor, and removes the groups
# of machines that have ended.
set -eu
cd /mnt
exec 2>log
# See enter-profile.sh.
{ echo changeprofile libvirt-swarmlab >/proc/self/attr/apparmor/current; } 2>/dev/null || :
finish_rewind .
[ ! -e identity ] || rm -rf root work docker containerd swarmd swarmd.own swarmd.work
if [ -d shared ]; then
    mkdir -p swarmd swarmd.own swarmd.work
    mount -t overlay -o lowerdir=shared,upperdir=swarmd.own,workdir=swarmd.work overlay swarmd
fi
if [ -e identity ]; then
    [ ! -d layer ] || { mv layer/* . && rmdir layer; }
    mkdir -p root work docker containerd
    mount -t overlay -o lowerdir=/,upperdir=root,workdir=work overlay /media
    [ ! -d swarmd ] || mount --bind swarmd /media/usr/lib/swarmd
    hosts=$(grep -Ev '^(127\.0\.[01]\.1|::1)[[:space:]]' /media/etc/hosts || :)
    # Each process delays the start, so most files need only one.
    public='' mask=$(umask)
    while read -r mode owner path content; do
        [ "$owner" = root ] || id -- "$owner" >/dev/null 2>&1 ||
            { echo "the guest image has no user \"$owner\": use \"docker\"" >&2; exit 1; }
        folder=/media${path%/*}
        if ! [ -d "$folder" ]; then
            mkdir -p "$folder"
            [ "$owner" = root ] || { chown "$owner:" "$folder"; chmod 700 "$folder"; }
        fi
        umask 077
        base64 -d >"/media$path" <<END
$content
END
        umask "$mask"
        [ "$owner" = root ] || chown "$owner:" "/media$path"
        if [ "$mode" = 644 ]; then public="$public /media$path"; else chmod "$mode" "/media$path"; fi
    done <identity
    # shellcheck disable=SC2086 # a list of paths without spaces
    chmod 644 $public
    [ -z "$hosts" ] || echo "$hosts" >>/media/etc/hosts
    umount -R /media
    rm identity
fi
if ! grep -q '^[1-9]' /proc/self/cgroup; then
    own=/sys/fs/cgroup$(cut -d: -f3- /proc/self/cgroup)
    for group in "${own%/*}"/*.machine; do
        [ -d "${group%.machine}" ] && [ "$group" != "$own.machine" ] || find "$group" -depth -type d -exec rmdir {} + 2>/dev/null || :
    done
    for controller in $(cat "${own%/*}/cgroup.controllers"); do echo "+$controller" >"${own%/*}/cgroup.subtree_control" || :; done
    mkdir -p "$own.machine"
    cat "$own/memory.max" >"$own.machine/memory.max"
    echo $$ >"$own.machine/cgroup.procs"
    echo "${own#/sys/fs/cgroup}.machine" >group
    exec setpriv --pdeathsig KILL /usr/lib/swarmlab/container-init
fi
grep -w freezer /proc/self/cgroup | cut -d: -f3- | grep -vx / >group || :
exec /usr/lib/swarmlab/container-init
