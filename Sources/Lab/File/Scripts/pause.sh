# shellcheck shell=bash
# The functions of PauseFault, for faults.sh.
set_paused() { # PROCESSES
    for process in $(cat "$FOLDER/stopped" 2>/dev/null); do
        [[ " $1 " == *" $process "* ]] || signal CONT "$process"
    done
    echo "$1" >"$FOLDER/stopped"
    for process in $1; do signal STOP "$process"; done
}

holds_paused() { # PROCESSES
    local process ids
    for process in $1; do
        ids=$(systemctl show --value --property=MainPID "$process" 2>/dev/null) || :
        [[ ${ids:-0} != 0 ]] || ids=$(pgrep -d, -x -- "${process:0:15}") || :
        [[ $(ps -o state= -p "${ids:-1}") == *T* ]] || fail "something has continued or restarted $process"
    done
}
