# shellcheck shell=sh
# Checkpoints of the folders of light machines (ContainerFolder.swift). Runs as root, in a mount namespace of its own.
#
#   save NAME [on|off FOLDER]...    freezes the machines that are on, and copies the files of all
#   prepare NAME FOLDER...          copies each checkpoint to `next`, and prints on or off
#   restore NAME FOLDER...          puts these copies in place, for machines that are off
#   remove NAME FOLDER...
#
# bash ignores `set -e` in everything that a condition or the left side of `||` calls, so traps do the cleaning up.
set -eu
verb=$1 checkpoint=checkpoints/$2
saved=$checkpoint/files
shift 2
fail() { echo "$*" >&2; exit 1; }

# Layers of images and engines never change, so copies share their files. The logs of a swarm's store are 128 MB of mostly zeros.
copy() { # FROM TO
    rm -rf "$2"
    mkdir -p "$2"
    cd "$1"
    { find docker/image/overlay2/layerdb/sha256 -name cache-id -exec awk '{ print "docker/overlay2/" $0 "/diff" }' {} + 2>/dev/null || :; } |
        grep -x 'docker/overlay2/[0-9a-z]*/diff' >"$2/shared" || :
    [ ! -d root/usr/local/lib/docker-engine ] || echo root/usr/local/lib/docker-engine >>"$2/shared"
    {
        tar -c --xattrs --xattrs-include='*' --sparse --format=posix --warning=none --anchored --no-wildcards --exclude-from="$2/shared" \
            --exclude=root/var/lib/swarmd --exclude=docker/swarm root docker containerd || : >"$2/failed"
    } | tar -x -p --xattrs --xattrs-include='*' --numeric-owner --warning=none -C "$2"
    [ ! -e "$2/failed" ]
    for path in root/var/lib/swarmd docker/swarm; do
        # The target of a link exists only in the machine.
        if [ -L $path ] || [ -e $path ]; then cp -a --sparse=always $path "$2/$path"; fi
    done
    while read -r path; do [ ! -e "$path" ] || cp -a --link "$path" "$2/$path"; done <"$2/shared"
}

# Calls a function for all folders at once.
each() { # FUNCTION
    pids='' status=0
    for folder in $folders; do
        "$1" "$folder" &
        pids=$pids$IFS$!
    done
    for pid in $pids; do wait "$pid" || status=1; done
    return $status
}

mount_groups() {
    if grep -q '^[1-9]' /proc/self/cgroup; then mount -t cgroup -o freezer cgroup /srv; else mount -t cgroup2 cgroup2 /srv; fi
}

# A save that was killed has left its machines frozen.
thaw_after_save() {
    groups=''
    for folder in $folders; do
        [ -d "$folder/$checkpoint" ] && [ ! -d "$folder/$saved" ] && [ -s "$folder/group" ] || continue
        [ -n "$groups" ] || mount_groups
        groups="$groups$IFS/srv$(cat "$folder/group")"
    done
    set_frozen 0
}

set_frozen() { # 1|0
    for group in $groups; do
        # The machine may have stopped since.
        [ "$1" = 1 ] || [ -d "$group" ] || continue
        if [ -e "$group/cgroup.freeze" ]; then
            echo "$1" >"$group/cgroup.freeze"
        elif [ "$1" = 1 ]; then
            echo FROZEN >"$group/freezer.state"
        else
            echo THAWED >"$group/freezer.state"
        fi
    done
}

# A process that waits for a frozen one, such as sshfs, cannot freeze. It does nothing either.
wait_until_frozen() {
    for _ in $(seq 200); do
        for group in $groups; do
            grep -qsx -e FROZEN -e 'frozen 1' "$group/freezer.state" "$group/cgroup.events" || { sleep 0.01; continue 2; }
        done
        return
    done
}

save() {
    finish_rewind "$1"
    copy "$1" "$1/$saved.part"
}
prepare() { copy "$1/$saved" "$1/next"; }
discard() { rm -rf "$1/next"; }
remove() { rm -rf "$1/${checkpoint:?}" "$1/next"; }
restore() {
    finish_rewind "$1"
    mv "$1/next" "$1/rewound"
    finish_rewind "$1"
}

main() {
    case $verb in
    save)
        mount_groups
        folders='' groups=''
        while [ $# -gt 0 ]; do
            [ ! -e "$2/$saved" ] || fail "${2##*/} already has it"
            mkdir -p "$2/$checkpoint"
            echo "$1" >"$2/$checkpoint/state"
            if [ "$1" = on ]; then
                [ -s "$2/group" ] || fail "${2##*/} was started by a former release: restart it"
                groups="$groups$IFS/srv$(cat "$2/group")"
            fi
            folders=$folders$IFS$2
            shift 2
        done
        trap 'set_frozen 0; each remove' EXIT
        set_frozen 1
        wait_until_frozen
        each save
        set_frozen 0
        for folder in $folders; do
            sync -f "$folder"
            mv "$folder/$saved.part" "$folder/$saved"
        done
        trap - EXIT
        ;;
    prepare)
        for folder; do [ -d "$folder/$saved" ] || fail "${folder##*/} has no such checkpoint"; done
        trap 'each discard' EXIT
        each prepare
        for folder; do cat "$folder/$checkpoint/state"; done
        trap - EXIT
        ;;
    restore) each restore ;;
    remove)
        thaw_after_save
        each remove
        ;;
    esac
}

# A script goes on after its caller is killed, so the next one waits for it. The shell keeps the outer descriptors open.
lock_and_run() { # FOLDER...
    if [ $# -eq 0 ]; then
        # shellcheck disable=SC2086
        main $folders
    # finish_rewind locks the folder itself. Without the machine, or on a full disk, there is nothing to wait for.
    elif mkdir "$1/checkpoints" 2>/dev/null || [ -d "$1/checkpoints" ]; then
        { flock 9; shift; lock_and_run "$@"; } 9<"$1/checkpoints"
    else
        shift
        lock_and_run "$@"
    fi
}

trap 'exit 1' HUP INT TERM PIPE
IFS='
'
folders=$*
# shellcheck disable=SC2046
lock_and_run $(echo "$folders" | grep '^/' | sort -u)
