# shellcheck shell=bash
# The end of a step. Its command comes from a file, so it needs no quoting, can have any size, and its syntax errors affect nothing else.
# shellcheck disable=SC2154 # step-begin.sh sets it
trap __lab_save EXIT
eval "$__lab_command"
