# shellcheck shell=sh
# find-check CONTAINER COMMAND...: prints the first command that succeeds in the container.
container=$1
shift
for command; do
    timeout 20 docker exec "$container" sh -c "$command" >/dev/null 2>&1 </dev/null && printf '%s\n' "$command" && break
done
exit 0
