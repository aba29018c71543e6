# shellcheck shell=sh
# Mounts a folder of the host, which serves it with SFTP through an SSH connection that it opens (SharedFolders). The files belong to $LOGIN.
#
#   share-folder mount NUMBER PATH MODE LOCKS
#                                        mounts it, rw or ro, with local or refused locks. The mount outlasts connections, so containers
#                                        keep it after a rewind
#   share-folder attach NUMBER           the host's command: passes requests to its output, and takes responses from its input
#   share-folder connect NUMBER          the command of sshfs, in place of ssh: waits for the host
set -eu
socket=/run/swarmlab/folder-$2
mkdir -p /run/swarmlab
case $1 in
mount)
    # sshfs may have crashed.
    umount --lazy "$3" 2>/dev/null || :
    mkdir -p "$3"
    # The host is trusted, and projects have links such as ../lib. Older versions of sshfs always allow these.
    links=
    ! grep -q no_contain_symlinks "$(command -v sshfs)" || links=,no_contain_symlinks
    locks=$5
    set -- sshfs -o "ssh_command=$0 connect $2,reconnect,delay_connect,dir_cache=no$links" \
        -o "$4,allow_other,uid=$(id -u "$LOGIN"),gid=$(id -g "$LOGIN")" host:/ "$3"
    [ "$locks" = local ] || set -- python3 "${0%/*}/refuse-locks" "$@"
    exec "$@"
    ;;
attach)
    # After a rewind, the former connection never answers.
    pkill --full "UNIX-LISTEN:$socket," || :
    exec socat -b 262144 STDIO "UNIX-LISTEN:$socket,unlink-early,unlink-close=0,mode=600"
    ;;
connect) exec socat -b 262144 STDIO "UNIX-CONNECT:$socket,retry=600,interval=0.1" ;;
esac
