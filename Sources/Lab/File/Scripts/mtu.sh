# shellcheck shell=bash
# The functions of MTUFault, for faults.sh.
set_sizes() { # TABLE
    replace_table lab_mtu "$1"
}

holds_sizes() { has_rules lab_mtu || fail 'something has removed the firewall rules of "mtu"'; }

# Virtual cards pass many segments on as one packet, which would be too large even if each of them fits.
set_segments() { # single
    local card segments=65535
    [[ -z $1 ]] || segments=1
    for card in /sys/class/net/eth*; do
        ip link set "${card##*/}" gso_max_segs $segments
        is_container || ethtool --offload "${card##*/}" gro "$([[ -z $1 ]] && echo on || echo off)"
    done
}
