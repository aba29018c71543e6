# shellcheck shell=bash
# find-files CONTAINER: prints "CHECKSUM PATH" for the files that a container has written outside of its mounts. It leaves out those that
# are made to be lost: temporary files, caches, logs, settings, and files of the image that were filled in during the start. A database
# of SQLite has the checksum "sqlite". It needs root.
set -e
read -r pid started < <(docker inspect --format '{{.State.Pid}} {{.State.StartedAt}}' "$1")
options=$(awk '$5 == "/" { print $NF }' "/proc/$pid/mountinfo")
[[ $options =~ lowerdir=([^,]*).*upperdir=([^,]*) ]] || exit 0
IFS=: read -ra layers <<<"${BASH_REMATCH[1]}"
cd "${BASH_REMATCH[2]}"
settled=$(($(date --date "$started" +%s) + 5))

is_template() {
    (($(stat --format %Y "$1") <= settled)) || return
    for layer in "${layers[@]}"; do [ ! -e "$layer/$1" ] || return 0; done
    return 1
}

folders='\./etc|.*/[._]*(te?mp|caches?|logs?|run|locks?|npm|pycache__|node_modules)'
find . -regextype posix-extended -type d -iregex "$folders" -prune -o \
    -type f -size +0 ! -regex '.*(\.(pyc|pid|log|lock|te?mp|conf)|_history)' -print0 |
    sort --zero-terminated | head --zero-terminated --lines 100 | while IFS= read -r -d '' file; do
    ! is_template "$file" || continue
    if printf 'SQLite format 3' | cmp --silent --bytes 15 - "$file"; then sum=sqlite; else sum=$(cksum <"$file"); fi
    printf '%s %s\n' "${sum%% *}" "${file#.}"
done
