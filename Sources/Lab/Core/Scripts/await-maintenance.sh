# shellcheck shell=sh
# Ends when no job of a timer uses the package manager.
while systemctl list-jobs --no-legend 2>/dev/null | grep -Eq 'apt-daily|dnf-makecache|dnf-automatic'; do
    sleep 1
done
