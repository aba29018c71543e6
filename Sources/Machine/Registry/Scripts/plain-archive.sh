# shellcheck shell=bash
# plain-archive ARCHIVE FOLDER: prints the path of an archive with the same images that is not compressed, and has no links. Docker 20.10
# saves a layer that two images share as a link, which skopeo 1.9 takes for an empty file.
set -euo pipefail
archive=$1
cd "$2"
if [[ $(head -c 262 "$archive" | tail -c 5 | tr -d '\0') == ustar && $(tar -tvf "$archive" | cut -c 1) != *[lh]* && $archive != *:* ]]; then
    echo "$archive"
    exit
fi
mkdir files
tar -xf "$archive" --force-local --no-same-owner -C files
while IFS= read -r -d '' link; do
    [[ -f $link && $(realpath "$link") == "$(realpath files)"/* ]] || { echo "${link#files/} leads out of the archive" >&2; exit 1; }
done < <(find files -type l -print0)
tar -cf plain.tar --dereference --hard-dereference -C files .
rm -r files
echo "$PWD/plain.tar"
