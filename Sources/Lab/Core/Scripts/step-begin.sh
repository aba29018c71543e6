# shellcheck shell=bash
# The beginning of a step, before session.sh. Takes its settings out of the environment.
# shellcheck disable=SC2034 # the other parts use them
__lab_state=$LAB_STATE __lab_command=$(<"$LAB_COMMAND") __lab_direct=$LAB_DIRECT
__lab_strict=$LAB_STRICT __lab_script=$LAB_SCRIPT
unset LAB_STATE LAB_COMMAND LAB_DIRECT LAB_STRICT LAB_SCRIPT
# Ends the step if lab is killed.
( (while [ -e /proc/$$/exe ] && [ -e /proc/$PPID/exe ]; do sleep 1; done; [ -e /proc/$$/exe ] && kill -- -$$) </dev/null &>/dev/null &)
# Scripts in any language get the variables of the session.
[ -z "$__lab_script" ] || set -a
