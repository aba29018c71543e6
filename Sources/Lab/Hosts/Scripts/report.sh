# shellcheck shell=sh
# Prints the version of Swarmlab or -, the free and the whole memory in MiB, the processors and the load.
version=$(lab --version 2>/dev/null | head -n 1)
memory=$(awk '/^MemTotal:/ { total = $2 } /^MemAvailable:/ { free = $2 } END { print int(free / 1024), int(total / 1024) }' /proc/meminfo)
echo "${version:--} $memory $(nproc) $(cut -d ' ' -f 1 /proc/loadavg)"
