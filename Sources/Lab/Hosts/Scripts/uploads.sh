# shellcheck shell=sh
# Runs commands in the copies of folders that copy.sh keeps. CALL names a file with the process ID of one command.
#
# uploads list                          prints the version of Swarmlab, "uploads:FOLDER", and "COPY.sum:DIGEST" for each copy
# uploads variables CALL                keeps the assignments on standard input for `run`, because others can read command lines
# uploads run COPY CALL KEEP COMMAND... runs a command. If KEEP is "yes", CALL remains for `results`
# uploads interrupt CALL                does what Ctrl-C does
# uploads results COPY CALL PATH...     prints an archive of the files that the command has written
uploads=${MACHINE_STORAGE_PATH:-$HOME/.docker/machine}/uploads
case $1 in
list)
    lab --version 2>/dev/null | head -n 1
    echo "uploads:$uploads"
    cd "$uploads" 2>/dev/null && grep -H . -- *.sum 2>/dev/null
    exit 0
    ;;
variables)
    mkdir -p "$uploads" && umask 077 && cat >"$uploads/$2.variables"
    ;;
run)
    copy=$uploads/$2 call=$uploads/$3 keep=$4
    shift 4
    # Ctrl-C reaches this shell, too, which has to wait for the status.
    trap : INT
    touch -c "$copy.sum"
    mkdir -p "$copy" && cd "$copy" || exit 2
    sh -c 'echo $$ >"$0"; [ ! -e "$0.variables" ] || { . "$0.variables"; rm "$0.variables"; }; exec "$@"' "$call" "$@"
    status=$?
    [ "$keep" = yes ] || rm -f "$call"
    exit $status
    ;;
interrupt) kill -INT "$(cat "$uploads/$2")" ;;
results)
    cd "$uploads/$2" || exit
    call=$uploads/$3
    shift 3
    find "$@" -newer "$call" -type f -print0 2>/dev/null | tar --null --files-from=- -czf -
    rm -f "$call"
    ;;
esac
