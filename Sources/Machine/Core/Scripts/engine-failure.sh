# shellcheck shell=sh
# Prints the end of the log of an engine that systemd no longer tries to start. Exit status 1 if it may still start.
for unit in docker.service swarmd.service; do
    systemctl is-failed -q $unit || continue
    # Each start has an invocation ID. The engine's own errors are the lines without a level, or with a high one.
    id=$(systemctl show -p InvocationID $unit)
    journalctl --no-pager -o cat "_SYSTEMD_INVOCATION_ID=${id#*=}" |
        grep -Ev 'level=(debug|info|warning)|unset environment variable|^$' | tail -n 8
    exit 0
done
exit 1
