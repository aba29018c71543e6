# shellcheck shell=sh
# Updates the copy of a folder in which machines write, too. It removes or replaces only what is still as it was sent.
#
# copy UPLOADS COPY DIGEST SCOPE...
#
# Reads an archive with all that the paths SCOPE contain, and prints the new name of each file that had changed on both sides.
#
# UPLOADS/.sent/COPY is what the archives have brought.
sent=$1/.sent
mkdir -p "$sent" && cd "$1" && uploads=$(pwd -P) && exec 9>"$sent/.lock" && flock 9 || exit
new=$uploads/.sent/.new sent=$uploads/.sent

# Runs for some entries of a tree. Its arguments are the action, the copy, the last tree, the new tree, and the entries.
# shellcheck disable=SC2016
each='
action=$1 copy=$2 old=$3 new=$4
shift 4
same() {
    if [ -L "$1" ] || [ -L "$2" ]; then
        [ -L "$1" ] && [ -L "$2" ] && [ "$(readlink "$1")" = "$(readlink "$2")" ]
    else
        [ -f "$1" ] && [ -f "$2" ] && cmp -s "$1" "$2"
    fi
}
exists() { [ -e "$1" ] || [ -L "$1" ]; }
keep() {
    number=1
    while exists "$name.host-$number"; do number=$((number + 1)); done
    mv -T "$name" "$name.host-$number" && printf "%s\n" "$copy/$path.host-$number"
}
for path; do
    path=${path#./} name=./${path##*/}
    folder=$copy/$path folder=${folder%/*}
    # A machine can replace a folder by a link that leads out of the copy.
    if ! cd -P "$folder" 2>/dev/null || [ "$PWD" != "$folder" ]; then
        [ "$action" = withdraw ] && continue
        echo "$folder is not a folder" >&2
        exit 1
    fi
    if [ "$action" = withdraw ]; then
        if { [ -d "$new/$path" ] || ! exists "$new/$path"; } && same "$name" "$old/$path"; then rm -f "$name"; fi
    elif [ -d "$new/$path" ] && [ ! -L "$new/$path" ]; then
        [ -d "$name" ] && [ ! -L "$name" ] && continue
        if exists "$name"; then keep || exit; fi
        mkdir "$name" || exit
    elif same "$name" "$new/$path" && [ "$(stat -c %a "$name")" = "$(stat -c %a "$new/$path")" ]; then
        # A machine may have it open, and write later.
        continue
    elif exists "$name" && same "$new/$path" "$old/$path" && ! same "$name" "$old/$path"; then
        continue
    else
        if exists "$name" && ! same "$name" "$old/$path" && ! same "$name" "$new/$path"; then
            rmdir "$name" 2>/dev/null || keep || exit
        fi
        cp -PpT "$new/$path" "$new.part" && mv -T "$new.part" "$name" || exit
    fi
done'

# Removes the files of a copy that the new tree lacks, unless they have changed.
withdraw() {
    mkdir -p "$sent/$1" && cd "$sent/$1" && find . ! -type d -exec sh -c "$each" sh withdraw "$uploads/$1" "$sent/$1" "$new" {} +
}

# Adds to the new tree what earlier archives had outside of the scopes. Another command may need it.
carry_over() { # UPLOADS COPY DIGEST SCOPE...
    old=$sent/$2
    shift 3
    mkdir -p "$old"
    for scope; do if [ "$scope" = . ]; then return; else printf './%s\n' "$scope"; fi; done >"$new.scopes"
    tar -C "$old" --anchored --no-wildcards --exclude-from="$new.scopes" -cf "$new.tar" . &&
        tar -C "$new" --skip-old-files -xpf "$new.tar" && rm "$new.tar"
}

rm -rf "$new" && mkdir -p "$new" "$uploads/$2" && tar -C "$new" -xzf - && carry_over "$@" && withdraw "$2" && cd "$new" &&
    find . -mindepth 1 -exec sh -c "$each" sh put "$uploads/$2" "$sent/$2" "$new" {} + &&
    cd "$uploads" && rm -rf "${sent:?}/$2" && mv "$new" "$sent/$2" && echo "$3" >"$2.sum" || exit

# Clears the copies that no command has used for a day, and that no lab or class was made from.
find . -maxdepth 1 -name '*.sum' -mtime +0 | while read -r sum; do
    copy=$(basename "$sum" .sum)
    cd "$uploads" || exit
    # Without a record, the file is the user's own.
    [ -d "$sent/$copy" ] || continue
    grep -rqsF --include='*.json' "$copy" ../labs ../classes ../instances && continue
    rm "$sum" && withdraw "$copy" && rm -rf "${sent:?}/$copy" && find "$uploads/$copy" -type d -empty -delete
done
exit 0
