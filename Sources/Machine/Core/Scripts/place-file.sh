# shellcheck shell=bash
# place-file OWNER PATH [STAGED NAME MODE]: moves a staged file to PATH, and gives PATH and the folders above it in /home to OWNER.
owner=$1 path=$2
if (($# > 2)); then
    # As with cp, a file goes into a folder that exists.
    [[ ! -d $path ]] || path+=/$4
    install -D -m "$5" "$3" "$path"
    rm "$3"
fi
[[ $owner != root ]] || exit 0
chown -hR "$owner:" "$path"
while path=${path%/*} && [[ $path == /home/* ]]; do chown "$owner:" "$path"; done
