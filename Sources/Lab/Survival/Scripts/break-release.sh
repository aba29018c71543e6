# shellcheck shell=sh
# break-release SERVICE mute|missing [OPTION...]: updates a service to a program that runs but never answers, or to one that is missing.
program=/.lab/missing init=false
if [ "$2" = mute ]; then
    # The machine's own sleep runs in any image, also in one without a shell.
    loader=$(realpath "$(ldd /usr/bin/sleep | awk '$1 ~ /ld-linux/ { print $1 }')" | sed 's,^/usr,/.lab,')
    program="$loader --library-path $(dirname "$loader") /.lab/bin/sleep 86400" init=true
fi
service=$1
shift 2
docker service update --detach --no-resolve-image --init=$init --stop-signal SIGTERM --entrypoint "$program" --args '' \
    --mount-add type=bind,source=/usr,target=/.lab,readonly "$@" "$service"
