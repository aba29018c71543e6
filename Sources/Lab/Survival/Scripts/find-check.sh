# shellcheck shell=sh
# find-check CONTAINER COMMAND...: prints "yes" if the container has a health check, else "no"; then the first command that succeeds in it.
container=$1
shift
docker inspect --format '{{if .State.Health}}yes{{else}}no{{end}}' "$container" || exit
for command; do
    timeout 20 docker exec "$container" sh -c "$command" >/dev/null 2>&1 </dev/null && printf '%s\n' "$command" && break
done
exit 0
