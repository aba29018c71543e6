# shellcheck shell=bash
# workstation-tunnel SOCKET: makes this connection the way to the host, until another one takes its place. The input is the key.
cat >/tmp/lab.key
ln -sfn "$1" /tmp/lab.sock
while [ "$(readlink /tmp/lab.sock)" = "$1" ]; do sleep 10; done
rm -f "$1"
