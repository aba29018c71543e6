# shellcheck shell=sh
# install FOLDER [RELEASES VERSION]: installs the packages in FOLDER, after downloading those of a release. Removes the folder.
folder=$1
trap 'rm -rf "$folder"' EXIT
command -v apt-get >/dev/null || { echo 'Only Debian and Ubuntu can be set up from here: install the package by hand.' >&2; exit 1; }
sudo=sudo
[ "$(id -u)" != 0 ] || sudo=
$sudo apt-get update -q
if [ $# = 3 ]; then
    # Debian has no curl, which Swarmlab needs later, too.
    command -v curl >/dev/null || $sudo apt-get install -y -q curl ca-certificates || exit
    for name in swarmlab swarmlab-images; do
        curl -fL --progress-bar -o "$folder/$name.deb" "$2/v$3/${name}_$3_$(dpkg --print-architecture).deb" && continue
        echo 'To use packages that you have here, repeat the command with --package swarmlab_*.deb swarmlab-images_*.deb' >&2
        exit 1
    done
fi
install() { $sudo apt-get install -y -q --allow-downgrades "$@" "$folder"/*.deb libvirt-daemon-driver-lxc; }
# Without internet, the packages that are only recommended are missing.
install || install --no-install-recommends || exit
[ -z "$sudo" ] || sudo adduser "$(id -un)" libvirt
