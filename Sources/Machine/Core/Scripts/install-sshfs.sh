# shellcheck shell=bash
# Installs the programs that shared folders need in a cloud image. It follows the function of install-packages.sh.
if command -v sshfs >/dev/null && command -v socat >/dev/null; then exit; fi
if command -v apt-get >/dev/null; then
    install_packages sshfs socat
else
    # Red Hat's relatives have sshfs only in EPEL.
    dnf -q info fuse-sshfs >/dev/null 2>&1 || install_packages epel-release
    install_packages fuse-sshfs socat
fi
