# shellcheck shell=sh
# Waits until the file $1 is deleted, and removes that argument. Exits if the program that should delete it seems to have died.
attempts=0
while [ -e "$1" ]; do
    [ $((attempts += 1)) -le 6000 ] || exit
    sleep 0.01
done
shift
