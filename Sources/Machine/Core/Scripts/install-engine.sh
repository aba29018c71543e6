# shellcheck shell=bash
# install-engine URL USER: installs Docker in a cloud image that has none, with the script at URL, as docker-machine does.
if ! command -v dockerd >/dev/null; then
    script=$(curl --fail --silent --show-error --location --connect-timeout 20 --retry 2 "$1") ||
        { echo "The machine cannot download $1. --engine-install-url, or engine.installURL in a lab file, names another script."; exit 1; }
    sh <<<"$script"
    command -v dockerd >/dev/null || { echo "The script at $1 has not installed dockerd."; exit 1; }
fi
! getent group docker >/dev/null || usermod --append --groups docker "$2"
