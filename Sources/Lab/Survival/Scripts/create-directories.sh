# shellcheck shell=bash
# create-directories PATH...: creates the directories that the node lacks, for any user. It first removes those of its last run, and no others.
set -eu
created=/var/lib/lab-directories
if [ -e $created ]; then
    sudo xargs --null --arg-file $created rm --recursive --force --one-file-system -- $created
fi
for path; do
    path=$(sudo realpath --canonicalize-missing -- "$path")
    ! sudo test -e "$path" || continue
    printf '%s\0' "$path" | sudo tee --append $created >/dev/null
    sudo install --directory --mode 777 -- "$path"
    # A power failure must not take it away again.
    sudo sync -- "$path"
done
