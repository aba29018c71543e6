# shellcheck shell=bash disable=SC2034,SC2016 # scripts/test/computers reads the variables, and alice expands hers
# Debian 13 with libvirt's rules in nftables. They do not count for ufw, which then also blocks names and forwarded packets.
INCLUDE=libvirt-daemon-driver-lxc,nftables,ufw

try() {
    use_nftables
    modprobe br_netfilter
    ufw --force enable
    firewall_is_named_and_fixed 'ufw keeps the machines from reaching' 'machine create --light n1'
    serves_on_two_machines
    nft list table ip libvirt_network >/dev/null
    prints '192\.168\.[0-9.]+ +n2' 'machine ssh n1 getent hosts n2'
}
