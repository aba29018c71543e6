# shellcheck shell=bash
# Prints the last lines of the newest failed task of each replica, for at most twelve of them.
docker service ls --quiet | xargs -r docker service ps --format '{{.ID}} {{.Name}} {{.CurrentState}}' |
    awk '$3 == "Failed" && !seen[$2]++ { print $1, $2 }' | head -n 12 | {
    while read -r id name; do
        printf 'The failed task %s printed:\n%s\n\n' "$name" "$(timeout 8 docker service logs --raw --tail 10 "$id" 2>&1 | tail --bytes=3000)" &
    done
    wait
}
