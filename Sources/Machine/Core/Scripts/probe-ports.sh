# shellcheck shell=bash
# probe-ports SECONDS HOST:PORT...: connects to all ports at once, and prints those that do not answer in time. It starts no other
# program, because each costs an emulated machine a noticeable time.
if [[ -e /sys/class/net/eth0 && $(</proc/net/route) != *eth0* ]]; then
    echo 'no address'
    exit
fi
for target in "${@:2}"; do
    if ! read -r -t "$1" < <(exec 2>/dev/null; : <"/dev/tcp/${target/://}" && echo); then
        echo "$target"
        kill $! 2>/dev/null
    fi &
done
wait
