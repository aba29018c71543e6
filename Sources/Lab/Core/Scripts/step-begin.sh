# shellcheck shell=bash
# The beginning of a step, before session.sh. Takes its settings out of the environment.
# shellcheck disable=SC2034 # the other parts use them
__lab_state=$LAB_STATE __lab_command=$(<"$LAB_COMMAND") __lab_direct=$LAB_DIRECT; unset LAB_STATE LAB_COMMAND LAB_DIRECT
