# shellcheck shell=bash
# The functions of BlockFault, for faults.sh.
set_blocked() { # TABLE
    replace_table lab_block "$1"
}

holds_blocked() { has_rules lab_block || fail 'something has removed the firewall rules of "block"'; }
