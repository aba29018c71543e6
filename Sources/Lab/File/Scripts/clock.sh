# shellcheck shell=bash
# The functions of ClockFault, for faults.sh.
# Always shows the right time.
HARDWARE_CLOCK=/sys/class/rtc/rtc0/since_epoch

check_clock() {
    ! is_container || fail 'a container shares the clock of its host; create the lab without --light'
    [[ -r $HARDWARE_CLOCK && $(systemctl is-enabled host-clock 2>&1) == enabled ]] ||
        fail 'the machine does not follow the clock of this computer; create it again with the present image'
}

# Others have corrected the clock if the machine was saved meanwhile.
begin_clock() { [[ ! -s $FOLDER/clock ]] || echo unknown >"$FOLDER/clock"; }

set_clock() { # SECONDS ahead
    local now next
    systemctl stop host-clock
    # The hardware clock counts whole seconds: set the time when the next one begins.
    read -r now <$HARDWARE_CLOCK
    while read -r next <$HARDWARE_CLOCK && [[ $next == "$now" ]]; do :; done
    date --utc --set "@$((next + ${1:-0}))" >/dev/null
    [[ -n $1 ]] || systemctl start host-clock
}
