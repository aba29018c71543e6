# shellcheck shell=bash
# workstation-step SESSION COPY STRICTNESS COMMAND PROGRAM: runs a command of the lesson in the student's session, or in a copy of it.
folder=$(mktemp -d)
trap 'rm -r "$folder"' EXIT
state=$1
[ -z "$2" ] || { state=$folder/state && cp "$1" "$state" 2>/dev/null; }
printf %s "$4" >"$folder/command"
LAB_STATE=$state LAB_COMMAND=$folder/command LAB_STRICT=$3 bash -c "$5"
