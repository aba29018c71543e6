# shellcheck shell=sh
# Prints the cases in which this machine's swarmd was more forgiving than Docker: from its log, and from the counters of its rules.
{
    sudo journalctl --merge --quiet --unit=swarmd.service --output=cat
    sudo nft list table inet swarmd 2>/dev/null | grep 'counter packets [1-9]'
} | sed -n 's/.*more forgiving than Docker: \([^"]*\).*/\1/p' | sort -u | head -n 50
