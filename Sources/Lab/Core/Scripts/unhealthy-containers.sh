# shellcheck shell=sh
# unhealthy-containers ID...: prints each container whose health check has failed as often as its retries permit, by default three times.
# Its status cannot tell, because Docker calls each stopped container with a health check unhealthy.
docker inspect --format '{{.ID}} {{with .State.Health}}{{.FailingStreak}} {{$.Config.Healthcheck.Retries}}{{end}}' -- "$@" |
    while read -r id failures retries; do
        [ "${retries:-0}" -gt 0 ] || retries=3
        [ "${failures:-0}" -lt "$retries" ] || echo "$id"
    done
