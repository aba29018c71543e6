# shellcheck shell=sh
# Upgrades a machine's packages.
set -eu
export DEBIAN_FRONTEND=noninteractive
if [ ! -d /usr/lib/swarmlab ]; then
    # An existing host has Debian's packages or Docker's own. Its owner upgrades the others.
    command -v apt-get >/dev/null || exec dnf -q -y upgrade 'docker*' 'containerd*'
    apt-get -q update
    # shellcheck disable=SC2046 # one word for each package
    apt-get -q install -y --only-upgrade $(dpkg-query -W -f '${db:Status-Status} ${Package}\n' docker.io docker-cli containerd runc \
        docker-ce docker-ce-cli containerd.io 2>/dev/null | sed -n 's/^installed //p')
    exit
fi
# Images of former releases lack the source of Debian's security updates.
added=/etc/apt/sources.list.d/security.list
if ! grep -qs -e -security /etc/apt/sources.list $added; then
    sed -n 's|^\(deb .*/debian\)/* \([a-z]*\) main$|\1-security \2-security main|p' /etc/apt/sources.list >$added
fi
# A mirror of one's own may lack them.
apt-get -q update || { rm -f $added; apt-get -q update; }
# The host boots its own kernel.
# shellcheck disable=SC2046
apt-mark hold $(dpkg-query -W -f '${Package}\n' 'linux-image-*') >/dev/null
apt-get -q -y -o Dpkg::Options::=--force-confold upgrade
# Images of former releases keep packages from restarting their services. Containers survive this.
systemctl restart containerd
