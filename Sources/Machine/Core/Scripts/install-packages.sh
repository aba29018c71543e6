# shellcheck shell=bash
# install-packages [PACKAGE...]: installs packages with apt or dnf. Provisioned files win over those of packages.
install_packages() {
    local word names=()
    if command -v apt-get >/dev/null; then
        # Only Debian's versions can have capital letters.
        for word; do [[ $word == *=* ]] && names+=("$word") || names+=("${word,,}"); done
        apt-get -q --error-on=any update
        apt-get -q -y -o DPkg::Lock::Timeout=600 -o Dpkg::Options::=--force-confold -o Dpkg::Use-Pty=0 install "${names[@]}"
        apt-get clean
    else
        command -v dnf >/dev/null || { echo 'This system has neither apt nor dnf: install its packages with a script.'; exit 1; }
        dnf -q -y install "$@"
    fi
    # A shared folder may hide what is older, such as the default page of a web server.
    touch /run/swarmlab/installed
}

(($# == 0)) || install_packages "$@"
