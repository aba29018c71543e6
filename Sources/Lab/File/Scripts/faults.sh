# shellcheck shell=bash
# Applies the faults of a machine. Timers run this program again when one of them ends.
#
# FaultProgram appends the scripts of all kinds, the array PARTS with the names of the machine's parts, and the array PLAN. That has
# three words for each row: the second at which the row ends, a part, and its value until then. Rows that end at 0 are for begin_PART.
set -eu
FOLDER=/run/lab-faults
# Temporary files must not need the disk.
export TMPDIR=$FOLDER
# Programs of the host with their libraries, for a system that lacks them (ProgramLoan).
LENT=/run/lab-programs
DISK_NUMBERS=/sys/block/vda/dev

fail() {
    echo "$*" >&2
    exit 1
}

is_container() { systemd-detect-virt --quiet --container; }

is_cloud_image() { [[ ! -d /usr/lib/swarmlab ]]; }

has_program() { command -v "$1" >/dev/null || [[ -e $LENT/$1 ]]; } # NAME

check_program() { # NAME
    ! has_program "$1" || return 0
    echo "this fault needs the program $1, which neither the system nor its host has; install it on the host" >&2
    exit 69
}

command_not_found_handle() { # NAME ARGUMENT...
    has_program "$1" || { echo "$1: command not found" >&2; return 127; }
    $LENT/ld-linux-x86-64.so.2 --library-path $LENT "$LENT/$1" "${@:2}"
}

check_all() { # NEED...
    local need
    for need; do "check_${need%%:*}" "${need#*:}"; done
}

check_disk() {
    ! is_container || fail 'a container shares the disk of its host; create the lab without --light'
    if is_cloud_image; then
        [[ -e /sys/fs/cgroup/cgroup.controllers ]] || fail 'this fault needs cgroup v2, which the system does not use'
        for slice in system.slice user.slice; do systemctl set-property --runtime $slice IOAccounting=yes; done
    fi
    [[ -r $DISK_NUMBERS && -e /sys/fs/cgroup/system.slice/io.max ]] || fail 'the machine has another disk than those of lab'
}

replace_table() { # NAME DEFINITION of nft, which may be empty
    printf '%s\n' "table inet $1" "delete table inet $1" "$2" | nft -f -
}

has_rules() { # TABLE
    [[ $(nft list table inet "$1" 2>/dev/null) == *drop* ]]
}

# The kernel keeps 15 characters of a process's name.
check_process() { # NAME
    systemctl is-active --quiet "$1" || pgrep -x -- "${1:0:15}" >/dev/null || fail "there is neither a unit nor a process \"$1\""
}

# Sends a signal to a unit's processes, or to those with this name.
signal() { # SIGNAL NAME [main]
    if systemctl is-active --quiet "$2"; then
        systemctl kill --kill-who="${3:-all}" --signal="$1" "$2"
    else
        pkill "-$1" -x -- "${2:0:15}" || :
    fi
}

value() { # PART SECONDS since the begin
    local row
    for ((row = 0; row < ${#PLAN[@]}; row += 3)); do
        [[ ${PLAN[row + 1]} == "$1" ]] && ((PLAN[row] > $2)) || continue
        printf %s "${PLAN[row + 2]}"
        return
    done
}

# Applies a value that differs from the current one.
apply() { # PART VALUE
    local file=$FOLDER/$1
    [[ $2 != "$(cat "$file" 2>/dev/null)" ]] || return 0
    # If the change fails, the next attempt repeats it.
    echo changing >"$file"
    "set_$1" "$2"
    printf %s "$2" >"$file"
}

apply_all() {
    local now part status=0
    read -r now _ </proc/uptime
    now=$((${now%.*} - $(<$FOLDER/begin)))
    # A part that fails does not keep others from their end.
    set +e
    for part in "${PARTS[@]}"; do
        (set -e; apply "$part" "$(value "$part" $now)")
        status=$((status | $?))
    done
    return $status
}

# Records the faults that something else has undone. What is tested in a cloud image may flush the firewall, or set the clock.
note_undone() {
    local part value
    for part in cut "${PARTS[@]}"; do
        value=$(cat "$FOLDER/$part" 2>/dev/null) || continue
        [[ -n $value && $value != changing ]] && declare -F "holds_$part" >/dev/null || continue
        ("holds_$part" "$value") 2>>$FOLDER/undone || :
    done
}

verify() { # active | ended
    local undone
    [[ $1 == ended || -e $FOLDER/program ]] || fail 'the machine has restarted, which ends its faults'
    note_undone
    undone=$(sort -u $FOLDER/undone 2>/dev/null) || :
    rm -f $FOLDER/undone
    [[ -z $undone ]] || fail "${undone//$'\n'/; }"
}

# With LLMNR, which a stored machine may have on, names lead to link-local IPv6 addresses, and no fault affects those.
stop_llmnr() {
    [[ -d /run/systemd/resolve && $(resolvectl llmnr 2>/dev/null) =~ Global:\ (yes|resolve) ]] || return 0
    mkdir -p /run/systemd/resolved.conf.d
    printf '[Resolve]\nLLMNR=no\n' >/run/systemd/resolved.conf.d/zz-lab-faults.conf
    systemctl try-restart systemd-resolved
}

# Lets the host see which faults this machine has (FaultRecord).
begin_record() { # ID:SECONDS...
    echo "$(<$FOLDER/begin) $1" >$FOLDER/record
}

begin() {
    local now row end=0
    ! is_cloud_image || stop_llmnr
    mv "$0" $FOLDER/program
    systemctl stop 'lab-faults-*.timer' 2>/dev/null || :
    read -r now _ </proc/uptime
    echo "${now%.*}" >$FOLDER/begin
    for ((row = 0; row < ${#PLAN[@]}; row += 3)); do
        if ((PLAN[row] == 0)); then
            "begin_${PLAN[row + 1]}" "${PLAN[row + 2]}"
        elif ((PLAN[row] > end)); then
            end=${PLAN[row]}
            systemd-run --quiet --collect --unit="lab-faults-$now-$end" --on-active="$((end + 1))" --timer-property=AccuracySec=100ms \
                --property=Restart=on-failure --property=RestartSec=5 bash $FOLDER/program continue
        fi
    done
    apply_all
}

main() {
    # A function that runs as a unit of its own, without the lock.
    if [[ $1 == call ]]; then "$2"; exit; fi
    exec 9>$FOLDER/lock
    flock 9
    case $1 in
    check) check_all "${@:2}" ;;
    kill) signal KILL "$2" main ;;
    begin) check_all "${@:2}"; begin ;;
    continue) ! is_cloud_image || note_undone; apply_all ;;
    end-cut) note_undone; rm -f $FOLDER/cut ;;
    verify) verify "$2" ;;
    esac
}
