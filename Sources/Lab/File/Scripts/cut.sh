# shellcheck shell=bash
# The functions of CutFault, for faults.sh.
begin_cut() { # RULES
    nft -f - <<<"$1"
}
