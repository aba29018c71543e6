# shellcheck shell=bash
# workstation-setup STORE START_FILE CA CERTIFICATE KEY CLIENT START MACHINE...: prepares a student's workstation. Contents are base64.
set -euo pipefail
mkdir -p "$1/certs" "$1/machines"
base64 -d <<<"$3" >"$1/certs/ca.pem"
base64 -d <<<"$4" >"$1/certs/cert.pem"
base64 -d <<<"$5" >"$1/certs/key.pem"
base64 -d <<<"$6" | sudo install /dev/stdin /usr/local/bin/docker-machine
sudo ln -sf docker-machine /usr/local/bin/machine
sudo ln -sf docker-machine /usr/local/bin/lab
base64 -d <<<"$7" >"$2"
for machine in "${@:8}"; do ln -sfn ../certs "$1/machines/$machine"; done
