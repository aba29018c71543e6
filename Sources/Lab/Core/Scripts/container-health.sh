# shellcheck shell=sh
# container-health ID...: prints each container with "unhealthy" if its health check has failed as often as its retries permit, by default
# three times, and otherwise with "fine" or "removed". Its status cannot tell: Docker calls each stopped container with a check unhealthy.
present=$(docker ps --all --quiet --no-trunc) || exit
for id; do
    shift
    case $present in
    *"$id"*) set -- "$@" "$id" ;;
    *) echo "$id removed" ;;
    esac
done
[ $# -gt 0 ] || exit 0
docker inspect --format '{{.ID}} {{with .State.Health}}{{.FailingStreak}} {{$.Config.Healthcheck.Retries}}{{end}}' -- "$@" |
    while read -r id failures retries; do
        [ "${retries:-0}" -gt 0 ] || retries=3
        if [ "${failures:-0}" -lt "$retries" ]; then echo "$id fine"; else echo "$id unhealthy"; fi
    done
