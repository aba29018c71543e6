# shellcheck shell=bash disable=SC2034,SC2016 # scripts/test/computers reads the variables, and alice expands hers
# Debian 13 with firewalld, and libvirt's rules in nftables, as on Fedora.
INCLUDE=libvirt-daemon-driver-lxc,firewalld,nftables

try() {
    use_nftables
    eventually 120 firewall-cmd --state
    firewall_is_named_and_fixed 'firewalld keeps the machines from reaching the image registry' 'machine create --light n1'
    firewall-cmd --complete-reload
    run 'machine create --light n1 && machine ssh n1 docker pull busybox && machine rm -y n1'
}
