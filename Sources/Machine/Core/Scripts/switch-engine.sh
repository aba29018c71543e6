# shellcheck shell=sh
# switch-engine NAME [new]: changes to the engine in a folder of $home, and prints its version. `debian` is that of the guest image. If
# the engine does not start, the former one returns. `new` deletes the engine's data, as on a server that has never had another version.
#
# All programs are links through `current`, so that a power failure leaves one whole engine.
set -eu
home=/usr/local/lib/docker-engine
mkdir -p $home/debian
cd $home
programs='/usr/bin/docker /usr/sbin/docker-proxy /usr/bin/docker-init /usr/bin/containerd /usr/bin/containerd-shim-runc-v2 /usr/bin/ctr
    /usr/sbin/runc'

prepare() {
    ln -sfT debian current
    for program in $programs; do
        ln -sf "$program" debian/
        ln -sf "$home/current/${program##*/}" /usr/local/bin/
    done
    mkdir -p /etc/systemd/system/containerd.service.d
    printf '[Service]\nExecStart=\nExecStart=/usr/local/bin/containerd\n' >/etc/systemd/system/containerd.service.d/05-engine.conf
    # Units of users name this path, and an upgrade of Debian's package must not replace it.
    dpkg-divert --quiet --local --rename --divert $home/debian/dockerd --add /usr/sbin/dockerd
    ln -sf $home/current/dockerd /usr/sbin/
    systemctl daemon-reload
}

stop() {
    systemctl stop swarmd.service 2>/dev/null || :
    systemctl stop docker.service docker.socket containerd.service
}

start() { # NAME
    sync -f .
    ln -sfT "$1" next
    mv -T next current
    systemctl reset-failed docker.service docker.socket containerd.service 2>/dev/null || :
    timeout 300 systemctl start docker.service 2>/dev/null && timeout 300 docker version --format '{{.Server.Version}}'
}

[ -L /usr/sbin/dockerd ] || prepare
former=$(readlink current)
for program in $programs; do [ -e "$1/${program##*/}" ] || ln -sf "$program" "$1/"; done
"$1/dockerd" --version >&2
stop
[ "${2:-}" != new ] || find /var/lib/docker /var/lib/containerd -mindepth 1 -delete
if ! start "$1"; then
    journalctl -u docker -u containerd -n 40 --no-pager -o cat | grep -Ev 'level=(debug|info|warning)|^$' | tail -n 10 >&2
    stop
    version=$(start "$former")
    echo "Docker $version runs again." >&2
    exit 1
fi
find . -mindepth 1 -maxdepth 1 -type d ! -name debian ! -name "$1" -exec rm -r {} +
