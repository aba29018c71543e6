# shellcheck shell=bash
# The functions of ClockFault, for faults.sh.
# Always shows the right time.
HARDWARE_CLOCK=/sys/class/rtc/rtc0/since_epoch

check_clock() {
    ! is_container || fail 'a container shares the clock of its host; create the lab without --light'
    if is_cloud_image; then
        [[ -r $HARDWARE_CLOCK ]] || fail 'the kernel of this system has no driver for the hardware clock'
        return
    fi
    [[ -r $HARDWARE_CLOCK && $(systemctl is-enabled host-clock 2>&1) == enabled ]] ||
        fail 'the machine does not follow the clock of this computer; create it again with the present image'
}

# Others have corrected the clock if the machine was saved meanwhile.
begin_clock() { [[ ! -s $FOLDER/clock ]] || echo unknown >"$FOLDER/clock"; }

# Prints the units that would correct the clock, also after they were stopped.
time_keepers() {
    is_cloud_image || { echo host-clock; return; }
    [[ -e $FOLDER/keepers ]] || systemctl list-units --plain --no-legend --state=active systemd-timesyncd.service 'chrony*.service' \
        'ntp*.service' | cut -d' ' -f1 >"$FOLDER/keepers"
    cat "$FOLDER/keepers"
}

set_clock() { # SECONDS ahead
    local now next
    time_keepers | xargs -r systemctl stop
    # The hardware clock counts whole seconds: set the time when the next one begins.
    read -r now <$HARDWARE_CLOCK
    while read -r next <$HARDWARE_CLOCK && [[ $next == "$now" ]]; do :; done
    date --utc --set "@$((next + ${1:-0}))" >/dev/null
    [[ -z $1 ]] || return 0
    time_keepers | xargs -r systemctl start
    rm -f "$FOLDER/keepers"
}

holds_clock() { # SECONDS ahead
    [[ $1 != unknown ]] || return 0
    local offset=$((EPOCHSECONDS - $(<$HARDWARE_CLOCK)))
    # An emulated clock drifts by some seconds.
    (((offset - $1) ** 2 <= offset ** 2 || (offset - $1) ** 2 <= 9)) || fail 'something has corrected the clock'
}
