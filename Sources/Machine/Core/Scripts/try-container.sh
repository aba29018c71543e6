# shellcheck shell=sh
# Runs a container with a memory limit. Its image needs no network.
# shellcheck disable=SC2046 # one word for each library
tar -ch /bin/true $(ldd /bin/true | grep -o '/[^ ]*') 2>/dev/null | docker import - trial >/dev/null &&
    docker run --rm --memory 64m trial /bin/true
