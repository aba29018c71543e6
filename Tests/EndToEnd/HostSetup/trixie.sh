# shellcheck shell=bash disable=SC2034,SC2016 # scripts/test/computers reads the variables, and alice expands hers
# A new user's first hour on Debian 13 without KVM: the first tutorial, a lesson, the page, a Compose file and a class.
INCLUDE=libvirt-daemon-driver-lxc,skopeo,login MINUTES=60 CPUS=2 UNPACKS=yes

try() {
    is_ordinary
    new_member_needs_no_new_login
    prints '23 steps, 23 passed' 'lab run --light tutorial-3-nodes'
    run 'LANG=C.UTF-8 TERM=xterm /opt/swarmlab/scripts/test/follow-lesson tutorial-3-nodes'
    browser_finds_the_page
    run 'lab down tutorial-3-nodes'
    printf 'name: shop\nservices:\n  web: {image: traefik/whoami, command: --port 81, ports: ["8080:81"]}\n' >/home/alice/compose.yaml
    prints 'shop_web runs \(1/1\)' 'lab try --light compose.yaml'
    class_begins
    nothing_is_left
}

# `make lab` adds its user to the group, and goes on in the same login.
new_member_needs_no_new_login() {
    local login=(setpriv --reuid bob --regid bob --clear-groups --reset-env /opt/swarmlab/scripts/with-libvirt)
    id bob || useradd --create-home --groups libvirt bob
    "${login[@]}" virsh -c qemu:///system uri
    # As on Ubuntu.
    chgrp libvirt /run/libvirt/libvirt-sock
    chmod 660 /run/libvirt/libvirt-sock
    "${login[@]}" sh -c 'id -Gn && virsh -c qemu:///system uri' | grep -w libvirt
}

# The browser gets an address without the key, and can read no files, as one from a snap.
browser_finds_the_page() {
    printf '#!/bin/sh\necho "$1" >argument && curl -sS -L -w "%%{url_effective}" "$1" >visit.new && mv visit.new visit\n' >/usr/local/bin/xdg-open
    chmod 755 /usr/local/bin/xdg-open
    run 'DISPLAY=:0 lab open tutorial-3-nodes & timeout 120 sh -c "until [ -e visit ]; do sleep 1; done"; kill $!; wait'
    grep page.js /home/alice/visit
    grep -E '^http://127.0.0.1:[0-9]+/[0-9a-f]+$' /home/alice/argument
}

class_begins() {
    prints 'can begin at https://127.0.0.1:8443' 'lab class up one-node.yaml --light --students anna --address 127.0.0.1'
    prints 'https://127.0.0.1:8443' 'cat one-node-keys.html'
    prints page.js 'curl -sS --insecure https://127.0.0.1:8443/'
    run 'lab class down one-node'
}
