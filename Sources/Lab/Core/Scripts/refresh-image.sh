# shellcheck shell=sh
# refresh-image NAME REFERENCE [always]: gives NAME to the build that REFERENCE names by its digest, if this machine has an image of that name.
command -v docker >/dev/null || exit 0
[ -n "$3" ] || docker image inspect "$1" >/dev/null 2>&1 || exit 0
docker pull --quiet "$2" && docker tag "$2" "$1"
