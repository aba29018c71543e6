# shellcheck shell=sh
# deploy-stack NAME [FILE BASE64]...: deploys stack.yaml, which is among the files.
set -e
name=$1
shift
# The folder is in memory, so that no secret reaches a disk.
folder=$(mktemp -d -p /dev/shm)
trap 'rm -r "$folder"' EXIT
cd "$folder"
while [ $# -gt 0 ]; do
    echo "$2" | base64 -d >"$1"
    shift 2
done
docker stack deploy --detach=true --compose-file stack.yaml "$name"
