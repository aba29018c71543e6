# shellcheck shell=sh
# put-setting NAME: replaces a private file of the machine store by the input.
umask 077
store=${MACHINE_STORAGE_PATH:-$HOME/.docker/machine}
mkdir -p "$store" && cd "$store" || exit
cat >".$1.$$" && mv ".$1.$$" "$1"
