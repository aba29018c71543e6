# shellcheck shell=sh
# switch-swarmd SERIAL: changes to another swarmd disk. In the first guest images, the guest's program for that is `inject`.
cd /usr/lib/swarmlab || exit
# swarmd then asks its leader to wait for it.
[ ! -d /run/swarmd ] || touch /run/swarmd/upgrading
trap 'rm -f /run/swarmd/upgrading' EXIT
if [ -e switch-swarmd ]; then ./switch-swarmd "$1"; else ./inject "$1"; fi
