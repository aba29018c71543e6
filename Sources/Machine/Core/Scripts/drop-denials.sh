# shellcheck shell=sh
# drop-denials FILE DISK: removes the deny rules for the layers of a machine's disks from libvirt's AppArmor rules.
awk -v disk="/$2" '!($1 == "deny" && index($0, disk) && /\.qcow2" w,$/)' "$1" >"$1.new"
mv "$1.new" "$1"
