# shellcheck shell=sh
# switch-engine NAME [new]: changes to the engine in a folder of $home, and prints its version. `debian` is that of the guest image. If
# the engine does not start, the former one returns. `new` deletes the engine's data, as on a server that has never had another version.
#
# All programs are links through `current`, so that a power failure leaves one whole engine.
set -eu
home=/usr/local/lib/docker-engine
mkdir -p $home/debian
cd $home
# Docker's own packages have some programs in other folders than Debian's.
programs=$(for name in docker docker-proxy docker-init containerd containerd-shim-runc-v2 ctr runc; do
    PATH=/usr/sbin:/usr/bin:/usr/libexec/docker command -v $name || :
done)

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

major() { "$1/dockerd" --version | sed 's/^[^0-9]*\([0-9]*\).*/\1/'; } # NAME
# Docker 29 keeps images and containers in containerd, unless it finds a former store. Versions from 24 on do so on request.
check_store() { # NAME
    docker info --format '{{.DriverStatus}}' 2>/dev/null | grep -q io.containerd.snapshotter || return 0
    [ "$(major "$1")" -lt 29 ] && [ -n "$(docker image ls -aq; docker ps -aq)" ] || return 0
    advice='Save what you need with docker save, and delete the rest with docker system prune --all.'
    if [ "$(major "$1")" -ge 24 ]; then
        ! tr -d ' \t\r\n' </etc/docker/daemon.json | grep -q '"containerd-snapshotter":true' || return 0
        ! grep -aq containerd-snapshotter "/proc/$(cat /run/docker.pid)/cmdline" || return 0
        advice="$advice Or keep the store, with \"features\": {\"containerd-snapshotter\": true} in /etc/docker/daemon.json."
    fi
    echo "Docker $(major "$1") would not find the images and containers, which are in containerd's store. Nothing was changed. $advice" >&2
    return 1
}
# The packages of Docker 29 leave containers systemd's default limit of open files, where former ones had none.
set_limits() { # NAME
    limits=/etc/systemd/system/containerd.service.d/05-limits.conf
    if [ "$(major "$1")" -ge 29 ]; then
        printf '[Service]\nLimitNOFILE=1024:524288\n' >$limits
    else
        [ -e $limits ] || return 0
        rm $limits
    fi
    systemctl daemon-reload
}
stop() {
    systemctl stop swarmd.service 2>/dev/null || :
    systemctl stop docker.service docker.socket containerd.service
}

start() { # NAME
    set_limits "$1"
    sync -f .
    ln -sfT "$1" next
    mv -T next current
    systemctl reset-failed docker.service docker.socket containerd.service 2>/dev/null || :
    timeout 300 systemctl start docker.service 2>/dev/null && timeout 300 docker version --format '{{.Server.Version}}'
}

[ -L /usr/sbin/dockerd ] || prepare
[ -e debian/dockerd ] || ln -sf /usr/bin/dockerd debian/
former=$(readlink current)
for program in $programs; do [ -e "$1/${program##*/}" ] || ln -sf "$program" "$1/"; done
"$1/dockerd" --version >&2
[ "${2:-}" = new ] || check_store "$1" || { [ "$1" = debian ] || rm -r "$1"; exit 1; }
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
