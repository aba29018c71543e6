# shellcheck shell=sh
# clear-node: removes the containers and volumes of a stack whose services are gone. The swarm may be removing them, too.
for _ in $(seq 100); do
    containers=$(docker ps --all --quiet) && volumes=$(docker volume ls --quiet) || exit
    [ -n "$containers$volumes" ] || exit 0
    echo "$containers" | xargs -r docker rm --force >/dev/null 2>&1
    echo "$volumes" | xargs -r docker volume rm >/dev/null 2>&1 || sleep 0.3
done
echo "containers or volumes remain" >&2
exit 1
