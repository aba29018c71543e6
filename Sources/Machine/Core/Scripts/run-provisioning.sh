# shellcheck shell=sh
# run-provisioning BASE64 [ARGUMENT...]: runs a script, and prints the end of its output if it fails. Programs that the script leaves
# running do not keep the connection open.
script=/run/swarmlab/provision log=/var/log/provision.log
printf %s "$1" | base64 -d >$script
shift
export DEBIAN_FRONTEND=noninteractive HOME=/root
cd || exit
if [ "$(head -c 2 $script)" = '#!' ]; then chmod 700 $script; set -- $script "$@"; else set -- bash -e $script "$@"; fi
"$@" </dev/null >$log.part 2>&1
status=$?
cat $log.part >>$log
[ $status = 0 ] || tail -n 30 $log.part
rm $log.part
exit $status
