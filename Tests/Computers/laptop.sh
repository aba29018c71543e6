# shellcheck shell=bash disable=SC2034,SC2016 # scripts/test/computers reads the variables, and alice expands hers
# Debian 12 with KVM. A lab has to survive a corrected clock, a rewind, sleep and a reboot.
SUITE=bookworm MINUTES=60 USES_KVM=yes

try() {
    if is_first_boot; then
        # The lab is created while the clock is fast, and survives the correction.
        date --set '12 hours'
        run 'lab up one-node.yaml'
        date --set '12 hours ago'
        eventually 120 lab_is_well
        rewinds
        # After the deeper mode "mem", the emulated computer resets itself.
        rtcwake --utc --mode freeze --seconds 120
        eventually 120 lab_is_well
        reboot_once
    fi
    run 'lab up one-node.yaml'
    eventually 120 lab_is_well
    run 'lab down one-node.yaml'
    nothing_is_left
}

# Checks the swarm and the clock of the lab's machine.
lab_is_well() {
    local seconds
    prints 'Ready.*Leader' 'lab exec one-node.yaml -- docker node ls' || return
    seconds=$(as_user 'lab exec one-node.yaml -- date +%s' | grep -o '[0-9]*$')
    ((seconds > EPOCHSECONDS - 60 && seconds < EPOCHSECONDS + 60))
}
