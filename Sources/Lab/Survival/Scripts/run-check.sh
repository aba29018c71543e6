# shellcheck shell=bash
# run-check CONTAINER SECONDS: runs the health check of a container once, and prints "passed" or "failed".
set -e
mapfile -d '' words < <(docker inspect --format '{{range .Config.Healthcheck.Test}}{{printf "%s\x00" .}}{{end}}' "$1" | head --bytes -1)
case ${words[0]} in
    CMD) words=("${words[@]:1}") ;;
    CMD-SHELL) words=(/bin/sh -c "${words[1]}") ;;
    *) exit 0 ;;
esac
if timeout --signal KILL "$2" docker exec "$1" "${words[@]}" >/dev/null 2>&1 </dev/null; then echo passed; else echo failed; fi
