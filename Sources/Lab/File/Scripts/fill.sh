# shellcheck shell=bash
# The functions of FillFault, for faults.sh.
set_disk() { # full
    systemctl stop lab-fault-disk 2>/dev/null || :
    [[ -z $1 ]] || systemd-run --quiet --collect --unit=lab-fault-disk --property=Type=notify --property=NotifyAccess=all \
        bash "$FOLDER/program" call fill || fail 'the disk cannot be filled'
}

holds_disk() { systemctl is-active --quiet lab-fault-disk || fail 'something has ended the process that fills the disk'; }

# Fills the disk until this process ends. The file has no name, so it disappears then, also after a power failure.
fill() {
    exec 3<>/var/lib/lab-fault
    rm /var/lib/lab-fault
    read -r blocks size <<<"$(stat --file-system --format='%f %S' /var/lib)"
    # The file system keeps half of the rest for itself.
    fallocate --length $((blocks * size - (32 << 20))) /proc/self/fd/3
    systemd-notify --ready
    exec sleep infinity
}
