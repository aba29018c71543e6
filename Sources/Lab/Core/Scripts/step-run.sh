# shellcheck shell=bash
# The end of a step. Its command comes from a file, so it needs no quoting, can have any size, and its syntax errors affect nothing else.
# shellcheck disable=SC2154 # step-begin.sh sets it
trap 'set +e; unset -f command_not_found_handle; __lab_save' EXIT
if [ -n "$__lab_script" ]; then
    set +a
    # The kernel refuses a program with a longer variable.
    for __lab_name in $(compgen -e); do __lab_value=${!__lab_name}; ((${#__lab_value} < 30000)) || export -n "${__lab_name?}"; done
    # Scripts of bash get arrays and functions, too.
    exec {__lab_file}< <(grep -v '^cd -- ' "$__lab_state"; echo "unset BASH_ENV; $__lab_strict")
    export BASH_ENV=/dev/fd/$__lab_file
fi
eval "$__lab_strict"
eval "$__lab_command"
