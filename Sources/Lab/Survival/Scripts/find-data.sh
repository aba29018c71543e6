# shellcheck shell=bash
# find-data CONTAINER PATH...: prints "named PATH" or "anonymous PATH" for each mount with data. The arguments are the writable mounts of
# the Compose file. A folder whose files are older than the container is a configuration, and so is an empty one below /etc.
# For a volume of the image that has no data yet, it prints "idle PATH". For a named mount to which the task has written, it adds "written PATH",
# and "sqlite PATH" if that has a database of SQLite. It prints "own files" if the container has files outside of its mounts and its image.
set -eu
container=$1
shift
created=$(docker inspect --format '{{.Created}}' "$container")
layer=$(sudo sed -n 's|^[^ ]* [^ ]* [^ ]* [^ ]* / .*upperdir=\([^,]*\).*|\1|p' \
    "/proc/$(docker inspect --format '{{.State.Pid}}' "$container")/mountinfo") || layer=
[ -z "$layer" ] || [ -z "$(sudo find "$layer" -type f -print -quit)" ] || echo "own files"
docker inspect --format '{{range .Mounts}}{{if .RW}}{{printf "%s\t%s\t%s\t%s\n" .Type (or .Name "-") .Source .Destination}}{{end}}{{end}}' \
    "$container" | while IFS=$'\t' read -r type name source target; do
    kind=named is_declared=no
    [[ ! $name =~ ^[0-9a-f]{64}$ ]] || kind=anonymous
    for path; do [ "${path%/}" != "$target" ] || is_declared=yes; done
    case $type-$kind-$is_declared in
        volume-named-yes) ;;
        volume-anonymous-yes | bind-named-yes)
            sudo test -d "$source" || continue
            empty=$(sudo find "$source" -maxdepth 0 -empty ! -path '/etc/*')
            [ -n "$empty$(sudo find "$source" -type f -newermt "$created" -print -quit)" ] || continue
            ;;
        volume-anonymous-no) [ -n "$(sudo find "$source" -type f -newermt "$created" -print -quit)" ] || kind=idle ;;
        *) continue ;;
    esac
    echo "$kind $target"
    [ $kind != named ] || [ -z "$(sudo find "$source" -type f -newermt "$created" -print -quit)" ] || echo "written $target"
    [ $kind != named ] || ! sudo find "$source" -maxdepth 2 -type f -size +0 -print0 | head -zn 200 |
        sudo xargs -0r head -qc 16 | grep -aq 'SQLite format 3' || echo "sqlite $target"
done
