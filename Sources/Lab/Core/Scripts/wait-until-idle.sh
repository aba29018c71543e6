# shellcheck shell=sh
# Ends when the machine was idle for most of a second, or after 15 seconds. Compares the processor times in proc_stat(5).
sample() { read -r _ user nice system idle _ </proc/stat; busy=$((user + nice + system)); }
sample; seconds=0
while [ $seconds -lt 15 ]; do
    before=$busy idle_before=$idle seconds=$((seconds + 1))
    sleep 1; sample
    [ $((idle - idle_before)) -lt $((3 * (busy - before))) ] || exit 0
done
