# shellcheck shell=bash
# find-files CONTAINER: prints "CHECKSUM PATH" for the files that a container has written outside of its mounts. It leaves out those that
# are made to be lost: temporary files, caches, logs, settings, and files of the image that were filled in during the start. A database
# of SQLite has the checksum "sqlite". If a volume is empty while data files are elsewhere, it first prints "unused VOLUME" and
# "data PATH". It needs root.
set -e
container=$1
read -r pid started image < <(docker inspect --format '{{.State.Pid}} {{.State.StartedAt}} {{.Image}}' "$container")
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

temporary='te?mp'
disposable='caches?|logs?|run|locks?|npm|pycache__|node_modules'
folders="\./etc|.*/[._]*($temporary|$disposable)"
data_files='.*\.(db|sqlite3?|csv|tsv|jsonl|ndjson|dat|data|aof|rdb|wal|journal|bolt|[lm]db|duckdb|parquet)'
data_folders='\./var/lib/.*|.*/(data|db|database|storage|store|state|uploads?)/.*'
asset_files='.*\.(html?|css|[cm]?js|map|ico|woff2?|ttf|py|pyc|rb|php|sh|so|class|jar|pem|crt|key|conf|cfg|ini|toml|ya?ml|env|pid|log|lock|te?mp)'
asset_folders='\./usr/(s?bin|lib|local|share)/.*|.*/(www|html|htdocs|cgi-bin|static(files)?|assets|public|dist|build|vendor|\.[^/]+)/.*'

# Prints "used PATH" or "unused PATH" for each writable directory of the Compose file. Files that come from the image do not count.
volumes() {
    local built name source target
    built=$(docker image inspect --format '{{.Created}}' "$image") || built=@0
    docker inspect --format '{{range .Mounts}}{{if .RW}}{{printf "%s\t%s\t%s\n" (or .Name "-") (or .Source "-") .Destination}}{{end}}{{end}}' \
        "$container" | while IFS=$'\t' read -r name source target; do
        [[ -d $source && ! $name =~ ^[0-9a-f]{64}$ && ! $target =~ /($temporary|$disposable)(/|$) ]] || continue
        if [ -n "$(find "$source" -type f -size +0 -newermt "${built:-@0}" -print -quit)" ]; then
            echo "used $target"
        else
            echo "unused $target"
        fi
    done
}

# find_data ALL_UNUSED: prints the files whose name or directory says that they hold data. If the service uses none of its volumes, any
# file counts that is not a program, a setting or a part of a web site.
find_data() {
    local pruned=$folders places=$data_folders
    if [ "$1" = yes ]; then
        pruned="\./etc|.*/[._]*($disposable)"
        places='.*'
    fi
    find . -regextype posix-extended -type d -iregex "$pruned" -prune -o -type f \( -iregex "$data_files" -o \
        -size +0 ! -perm /111 -iregex "$places" ! -iregex "$asset_files|$asset_folders|.*/[._]*$temporary/.*|.*/\.[^/]*" \) -print0 |
        sort --zero-terminated | head --zero-terminated --lines 50 | while IFS= read -r -d '' file; do
        if [[ $file =~ ^($data_files)$ ]] || ! is_template "$file"; then printf 'data %s\n' "${file#.}"; fi
    done
}

states=$(volumes)
if unused=$(grep --max-count 1 '^unused ' <<<"$states"); then
    if grep --quiet '^used ' <<<"$states"; then data=$(find_data no); else data=$(find_data yes); fi
    [ -z "$data" ] || printf '%s\n' "$unused" "$data"
fi

find . -regextype posix-extended -type d -iregex "$folders" -prune -o \
    -type f -size +0 ! -regex '.*(\.(pyc|pid|log|lock|te?mp|conf)|_history)' -print0 |
    sort --zero-terminated | head --zero-terminated --lines 100 | while IFS= read -r -d '' file; do
    ! is_template "$file" || continue
    if printf 'SQLite format 3' | cmp --silent --bytes 15 - "$file"; then sum=sqlite; else sum=$(cksum <"$file"); fi
    printf '%s %s\n' "${sum%% *}" "${file#.}"
done
