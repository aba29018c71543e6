# shellcheck shell=bash
# install-packages PACKAGE...: installs Debian's packages. Provisioned files win over those of packages.
apt-get -q --error-on=any update
apt-get -q -y -o Dpkg::Options::=--force-confold -o Dpkg::Use-Pty=0 install "$@"
apt-get clean
# A shared folder may hide what is older, such as the default page of a web server.
touch /run/swarmlab/installed
