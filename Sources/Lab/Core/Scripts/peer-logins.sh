# shellcheck shell=sh
# peer-logins KEY_PATH PRIVATE_KEY PUBLIC_KEY SETTINGS: lets the machines of a lab log in to each other. For root; contents are base64.
set -eu
umask 077
put() { # OWNER MODE PATH BASE64
    printf %s "$4" | base64 -d >"$3.new"
    chown "$1:$1" "$3.new"
    chmod "$2" "$3.new"
    mv -f "$3.new" "$3"
}
install -d -m 755 /etc/ssh/ssh_config.d
put docker 600 "$1" "$2"
# docker-machine writes the first file of authorized keys, and users may do so, too. The second has those of the provisioning.
keys=/home/docker/.ssh/authorized_keys2 key=$(printf %s "$3" | base64 -d)
# Other systems may read only the first.
[ -d /usr/lib/swarmlab ] || keys=${keys%2}
grep -qsxF -e "$key" $keys || put docker 600 $keys "$({ echo "$key"; cat $keys 2>/dev/null; } | base64)"
put root 644 /etc/ssh/ssh_config.d/lab.conf "$4"
