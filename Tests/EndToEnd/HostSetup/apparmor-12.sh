# shellcheck shell=bash disable=SC2034 # scripts/test/computers reads the variables
# Debian 12, whose libvirt tells AppArmor to deny writes to the lower layers of a disk.
SUITE=bookworm INCLUDE=libvirt-daemon-driver-lxc

try() {
    is_ordinary
    removed_checkpoints_free_their_layers
    nothing_is_left
}
