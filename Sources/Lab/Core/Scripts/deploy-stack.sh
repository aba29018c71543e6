# shellcheck shell=sh
# deploy-stack NAME PRUNE [FILE BASE64]...: deploys stack.yaml, which is among the files. PRUNE is true or false.
set -e
name=$1 prune=$2
shift 2
# The folder is in memory, so that no secret reaches a disk.
folder=$(mktemp -d -p /dev/shm)
trap 'rm -r "$folder"' EXIT
cd "$folder"
while [ $# -gt 0 ]; do
    echo "$2" | base64 -d >"$1"
    shift 2
done
docker stack deploy --detach=true --prune="$prune" --compose-file stack.yaml "$name"
