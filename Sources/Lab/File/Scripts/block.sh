# shellcheck shell=bash
# The functions of BlockFault, for faults.sh.
set_blocked() { # TABLE
    replace_table lab_block "$1"
}
