# shellcheck shell=bash
# type SHELL INTERRUPTS PATIENCE PROGRAM: runs the command from the standard input in one of root's sessions, with PROGRAM.
# After PATIENCE tenths of a second, unless that is 0, it leaves the command running and ends with 199.
export LAB_STATE=/run/lab-state$1 LAB_COMMAND=/run/lab-command$1
job=/run/lab-job$1
[ -z "$2" ] || [ ! -s "$job" ] || { kill -TERM -- "-$(<"$job")"; rm "$job"; } 2>/dev/null
cat >"$LAB_COMMAND"
cd || exit
[ "$3" != 0 ] || exec bash -c "$4" </dev/null
log=$(mktemp /run/lab-output.XXXXXX)
# PROGRAM ends with its parent, so it gets one that stays.
setsid bash -c 'bash -c "$0"; exit $?' "$4" </dev/null >"$log" 2>&1 &
for ((tenths = 0; tenths < $3; tenths++)); do
    kill -0 $! 2>/dev/null || break
    sleep 0.1
done
cat "$log"
rm "$log"
if kill -0 $! 2>/dev/null; then
    echo $! >"$job"
    exit 199
fi
wait $!
