# shellcheck shell=sh
# remove-stack LABEL: removes the services, configs and secrets with a label.
for kind in service config secret; do
    docker $kind ls --quiet --filter "label=$1" | xargs -r docker $kind rm || exit
done
