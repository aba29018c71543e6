# shellcheck shell=bash
# Continues the session that is saved in the file $__lab_state. $__lab_direct has the addresses of the machines.
# shellcheck disable=SC2154,SC1090 # the beginning of a step, or the start-up file, sets both

# The session is only what differs from the shell as it is now, so that the user's own variables and functions are never saved.
export SHELL=$BASH
declare -A __lab_inherited
for __lab_name in $(compgen -v); do __lab_inherited[$__lab_name]=${!__lab_name@a}:${!__lab_name}; done 2>/dev/null
for __lab_name in $(compgen -A function); do __lab_inherited["$__lab_name()"]=; done

[ ! -s "$__lab_state" ] || . "$__lab_state"

# Saves the session. Its first line tells it from that of a former release, which has the whole environment.
__lab_save() {
    local __lab_name __lab_dump
    __lab_dump=$(
        set +u
        echo '# changes'
        for __lab_name in $(compgen -v); do
            __lab_is_saved "$__lab_name" && [ "${!__lab_name@a}:${!__lab_name}" != "${__lab_inherited[$__lab_name]}" ] || continue
            __lab_declare "$__lab_name"
        done
        for __lab_name in "${!__lab_inherited[@]}"; do
            case $__lab_name in
            # Without these, the next step would reach the user's own engine.
            *'()' | DOCKER_HOST | DOCKER_CONTEXT) ;;
            *) if __lab_is_saved "$__lab_name" && [[ ! -v $__lab_name ]]; then echo "unset $__lab_name"; fi ;;
            esac
        done
        for __lab_name in $(compgen -A function); do
            [[ $__lab_name == __lab_* || -n ${__lab_inherited["$__lab_name()"]+inherited} ]] || declare -f -- "$__lab_name"
        done
        printf 'cd -- %q\n' "$PWD"
    ) 2>/dev/null
    # On the host, the link leads to a file in memory. In a machine, the disk may be full: the former session stays then.
    if [ -L "$__lab_state" ]; then
        printf '%s\n' "$__lab_dump" >| "$__lab_state"
    elif printf '%s\n' "$__lab_dump" >| "$__lab_state.$$"; then
        command -p mv -f -- "$__lab_state.$$" "$__lab_state"
    else
        command -p rm -f -- "$__lab_state.$$"
    fi
}

# Prints the command that restores a variable. An extended search path is saved relative to the inherited one, which a later run may change.
__lab_declare() { # NAME
    local __lab_old=${__lab_inherited[$1]#*:} __lab_new=:${!1}: __lab_before __lab_after
    if [[ $1 != *PATH || ${!1@a} != x || -z $__lab_old || $__lab_new != *":$__lab_old:"* ]]; then
        declare -p "$1"
        return
    fi
    __lab_before=${__lab_new%%":$__lab_old:"*}: __lab_after=:${__lab_new#*":$__lab_old:"}
    # shellcheck disable=SC2016 # the restoring shell expands it
    printf 'declare -x %s=%q"${%s-}"%q\n' "$1" "${__lab_before#:}" "$1" "${__lab_after%:}"
}

__lab_is_saved() { # NAME
    case $1 in
    BASH*|__lab_*|EUID|PPID|UID|SHELLOPTS|GROUPS|FUNCNAME|DIRSTACK|PIPESTATUS|LINENO|RANDOM|SRANDOM|SECONDS|LAB_VALUE_*) return 1 ;;
    EPOCH*|HISTCMD|COMP_*|OPTIND|OPTERR|SHLVL|_) return 1 ;;
    esac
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
