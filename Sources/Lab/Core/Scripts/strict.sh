# shellcheck shell=bash
# Makes a shell stop at the first failure. A missing program ends it with 127, also in a pipeline or a condition. One line keeps the line
# numbers in messages true.
set -e -o pipefail; shopt -s inherit_errexit; trap 'exit 127' USR1; command_not_found_handle() { echo "$1: command not found" >&2; kill -s USR1 $$; return 127; }
