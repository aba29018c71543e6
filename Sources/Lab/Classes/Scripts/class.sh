# shellcheck shell=sh
# class ACTION NAME: the trainer's side of the files of ClassStore. It works with any version of Swarmlab on the host.
#
# apply   takes a roster from the input, and starts `lab class serve` unless it runs
# status  prints the status, if there is one
# check   takes an ID from the input, which the status has once all exercises are checked again
# probe   prints "full" unless the disk has room for another status
# log     prints the end of the server's log
# end     removes the roster, so that the server removes the labs
# find    prints the class's folder until the server has removed its files
folder=${MACHINE_STORAGE_PATH:-$HOME/.docker/machine}/classes/$2
case $1 in
apply)
    umask 077
    mkdir -p "$folder" && cd "$folder" || exit
    cat >.roster && { cmp -s .roster roster.json || mv .roster roster.json; } || exit
    : >>guard.lock
    export LAB_HOST=localhost
    unset LAB_INSTANCE
    # The server outlives the connection, and starts again after a crash.
    setsid flock --nonblock --close guard.lock sh -c \
        'while [ -e roster.json ] || [ -e instances.json ]; do lab class serve "$0"; sleep 2; done' "$2" </dev/null >>log 2>&1 &
    ;;
status) cat "$folder/status.json" 2>/dev/null || : ;;
check) cat >"$folder/.check" && mv "$folder/.check" "$folder/check" ;;
probe)
    trap 'rm -f "$folder/.probe"' EXIT
    { cat "$folder/status.json" 2>/dev/null; head -c 4096 /dev/zero; } >"$folder/.probe" 2>/dev/null || echo full
    ;;
log) tail -n 3 "$folder/log" ;;
end) rm -f "$folder/roster.json" ;;
find) [ ! -e "$folder/guard.lock" ] || echo "$folder" ;;
esac
