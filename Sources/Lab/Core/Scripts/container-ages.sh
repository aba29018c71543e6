# shellcheck shell=sh
# container-ages ID...: prints each container that runs, and the seconds since its process began. Setting the clock does not change them.
docker inspect --format '{{.Id}} {{.State.Status}} {{.State.Pid}}' -- "$@" | while read -r id status process; do
    [ "$status" != running ] || echo "$id $(ps -o etimes= -p "$process")"
done
