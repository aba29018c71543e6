# shellcheck shell=bash
# [KIND ID]...: removes these objects of the swarm, and prints a line for each of the others: its kind, its ID and its settings.
set -eo pipefail
while [ $# -gt 0 ]; do
    docker "$1" rm -- "$2" >/dev/null
    shift 2
done
docker node ls --quiet | xargs docker node inspect --format 'node {{.ID}} {{json .Spec}}'
docker service ls --quiet | xargs -r docker service inspect --format 'service {{.ID}} {{json .Spec}} {{json .PreviousSpec}}'
docker secret ls --format 'secret {{.ID}}'
docker config ls --format 'config {{.ID}}'
# The engine creates its gateway's network when it first needs it.
docker network ls --format 'network {{.ID}} {{.Name}}' | grep -v ' docker_gwbridge$'
