# shellcheck shell=sh
# Unpacks the disk `$1` as the folder `$2`. debugfs needs neither loop devices nor permission to mount. Its errors do not change the
# exit status. It loses the set-user-ID and set-group-ID bits, because it changes a file's owner last.
[ ! -e "$2" ] || exit 0
umask 022
work=$(mktemp -d "${2%/*}/.root.XXXXXX")
trap 'rm -rf "$work"' EXIT
trap 'exit 1' HUP INT TERM
qemu-img convert -f qcow2 -O raw "$1" "$work/disk"
mkdir "$work/root"
debugfs -R "rdump / \"$work/root\"" "$work/disk" 2>"$work/errors"
! grep -v '^debugfs ' "$work/errors" >&2 || exit 1
for folder in usr/bin usr/sbin; do
    # Each line is "/inode/mode/user/group/name/size/".
    debugfs -R "ls -p /$folder" "$work/disk" 2>/dev/null | while IFS=/ read -r _ _ mode _ _ name _; do
        case $mode in 10[2-7]???) chmod "${mode#10}" "$work/root/$folder/$name" ;; esac
    done
done
# Another user may have been faster.
mv -T "$work/root" "$2" || [ -e "$2" ]
