# shellcheck shell=bash
# The functions of PauseFault, for faults.sh.
set_paused() { # PROCESSES
    for process in $(cat "$FOLDER/stopped" 2>/dev/null); do
        [[ " $1 " == *" $process "* ]] || signal CONT "$process"
    done
    echo "$1" >"$FOLDER/stopped"
    for process in $1; do signal STOP "$process"; done
}
