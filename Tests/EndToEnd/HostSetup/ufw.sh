# shellcheck shell=bash disable=SC2034,SC2016 # scripts/test/computers reads the variables, and alice expands hers
# Debian 13 with ufw, as Ubuntu's users switch it on.
INCLUDE=libvirt-daemon-driver-lxc,ufw

try() {
    if is_first_boot; then
        ufw --force enable
        firewall_is_named_and_fixed 'ufw keeps the machines from reaching the image registry' 'machine create --light n1'
        reboot_once
    fi
    # The fix lasts, and holds for a second network.
    run 'machine registry start && lab run --light --instance second one-node.yaml'
}
