# shellcheck shell=bash
# check-stack VARIABLES FILE...: lets the client read stack files. All arguments are in Base64; each variable ends with a zero byte.
set -e
mapfile -d '' variables < <(echo "$1" | base64 -d)
shift
folder=$(mktemp -d -p /dev/shm)
trap 'rm -r "$folder"' EXIT
cd "$folder"
options=()
for text; do
    echo "$text" | base64 -d >"${#options[@]}.yaml"
    options+=("--compose-file=${#options[@]}.yaml")
done
env -i -- "${variables[@]}" "$(command -v docker)" stack config "${options[@]}" >/dev/null
