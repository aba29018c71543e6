# shellcheck shell=bash
# Continues the session that is saved in the file $__lab_state. $__lab_direct has the addresses of the machines.
# shellcheck disable=SC2154,SC1090 # the beginning of a step, or the start-up file, sets both

# Restores the state, or begins without the settings of the user's own Docker client.
if [ -s "$__lab_state" ]; then . "$__lab_state"
else unset DOCKER_HOST DOCKER_TLS_VERIFY DOCKER_CERT_PATH DOCKER_MACHINE_NAME DOCKER_CONTEXT; export SHELL=$BASH; fi

# Saves the state of the shell.
__lab_save() {
    local __lab_name __lab_dump
    __lab_dump=$(
        for __lab_name in $(compgen -v); do
            case $__lab_name in
            BASH*|__lab_*|EUID|PPID|UID|SHELLOPTS|GROUPS|FUNCNAME|DIRSTACK|PIPESTATUS|LINENO|RANDOM|SRANDOM|SECONDS|LAB_VALUE_*) ;;
            EPOCH*|HISTCMD|COMP_*|OPTIND|OPTERR|SHLVL|_) ;;
            *) declare -p "$__lab_name" ;;
            esac
        done
        declare -f
        printf 'cd -- %q\n' "$PWD"
    ) 2>/dev/null
    printf '%s\n' "$__lab_dump" >| "$__lab_state"
}

# Adds the machines to the hosts that need no proxy.
__lab_exempt() {
    local __lab_list=$1 __lab_host IFS=' '
    [ "$1" = '*' ] || for __lab_host in $__lab_direct; do
        case ",${__lab_list// /}," in
        *",$__lab_host,"*) ;;
        *) __lab_list+=${__lab_list:+,}$__lab_host ;;
        esac
    done
    printf %s "$__lab_list"
}
# Some programs read only one of the two.
__lab_list=${no_proxy:-$NO_PROXY} NO_PROXY=$(__lab_exempt "${NO_PROXY:-$no_proxy}") no_proxy=$(__lab_exempt "$__lab_list")
export NO_PROXY no_proxy
