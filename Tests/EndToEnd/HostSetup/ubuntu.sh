# shellcheck shell=bash disable=SC2034,SC2016 # scripts/test/computers reads the variables, and alice expands hers
# Debian sid with the traits of Ubuntu 26.04: sudo-rs, no sg, the profiles of AppArmor 5, a socket for libvirt's group, and a small /tmp.
SUITE=sid INCLUDE=libvirt-daemon-driver-lxc,sudo-rs,acl,apparmor-profiles,busybox,skopeo,yq MINUTES=60 CPUS=2

prepare() {
    ln -s /usr/bin/sudo-rs "$1/usr/local/bin/sudo"
    chmod u+s "$1/usr/lib/cargo/bin/sudo"
    cp "$1"/usr/share/apparmor/extra-profiles/{curl,tar} "$1/etc/apparmor.d"
    sed -i 's/flags=(complain)//' "$1"/etc/apparmor.d/{curl,tar,nc.openbsd,hostname}
    echo 'tmpfs /tmp tmpfs size=32m,mode=1777 0 0' >>"$1/etc/fstab"
}

try() {
    is_ordinary
    [[ -z $(command -v sg) && $(sudo --version 2>&1) == sudo-rs* ]]
    (($(grep -cE '^(curl|tar|nc.openbsd) .enforce' /sys/kernel/security/apparmor/profiles) == 3))
    variables_pass_through_sudo
    profiles_leave_machines_alone
    cache_downloads_with_confined_curl
    cloud_image_starts
    prints '23 steps, 23 passed' 'lab run --light tutorial-3-nodes'
    nothing_is_left
}

# As in `make test`, in the first `make lab`, and in the job for GitLab.
variables_pass_through_sudo() {
    local login=(setpriv --reuid bob --regid bob --clear-groups --reset-env env --chdir /home/bob 'OWN=a b') job
    id bob || useradd --create-home --groups libvirt bob
    echo 'bob ALL=(ALL:ALL) NOPASSWD: ALL' >/etc/sudoers.d/bob
    [[ $("${login[@]}" /opt/swarmlab/scripts/as-root sh -c 'echo $(id -u) $OWN $MACHINE_CACHE_PATH') == '0 a b /home/bob/'* ]]
    virsh -c qemu:///system uri
    chgrp libvirt /run/libvirt/libvirt-sock
    chmod 660 /run/libvirt/libvirt-sock
    [[ $("${login[@]}" /opt/swarmlab/scripts/with-libvirt sh -c 'echo $(id -un) $OWN $(virsh -c qemu:///system uri)') == 'bob a b qemu:///system' ]]
    job=$(yq --raw-output '.[".swarmlab"].before_script[]' /opt/swarmlab/integrations/gitlab/swarmlab.yml)
    "${login[@]}" SWARMLAB_VERSION="$(lab --version)" MACHINE_LIGHT=1 bash -ec "$job"$'\nvirsh -c qemu:///system uri' | grep -x qemu:///system
    journalctl --identifier sudo >sudo.log
    grep saved-variables sudo.log
    if grep 'OWN=' sudo.log; then return 1; fi
}

profiles_leave_machines_alone() {
    run 'echo "{name: own, machines: {n1: none}}" >own.yaml && lab up --light own.yaml'
    prints '^libvirt-swarmlab' 'machine ssh n1 "curl -sS -o /run/lock/ping --unix-socket /run/docker.sock localhost/_ping && busybox cat /proc/self/attr/current"'
    # The mark of a folder that was replaced is an attribute which only tar with all capabilities can copy.
    run 'machine ssh n1 "sudo rm -r /etc/lvm && sudo mkdir /etc/lvm" && lab checkpoint own replaced && lab rewind own replaced'
    run 'machine ssh n1 test ! -e /etc/lvm/lvm.conf'
    # The image is larger than /tmp.
    run 'machine ssh n1 "docker pull -q nginx >/dev/null && docker save nginx" >nginx.tar && lab load nginx.tar'
    run 'machine ssh n1 "sudo systemd-run nc -l 80; sudo systemd-run busybox sleep 999"'
    OUTPUT=$(virsh -c lxc:///system destroy n1@alice 2>&1) || tee /dev/stderr <<<"$OUTPUT" | grep -qE 'fs/cgroup/.*No such (file|device)'
    eventually 30 eval '! pgrep -af "nc -l 80|sleep 999"'
    run 'lab down own'
}

cache_downloads_with_confined_curl() {
    local hub
    exec {hub}< <(PYTHONPATH=/opt/swarmlab/Tests/EndToEnd/Registry python3 -uc \
        'import docker_hub, time; hub = docker_hub.DockerHub(); hub.publish("acme/app:1", ""); print(hub.url); time.sleep(600)')
    read -r -u "$hub"
    run 'echo "{name: pull, machines: {n1: none}, steps: [{on: n1, run: docker pull acme/app:1}]}" >pull.yaml'
    prints 'acme/app:1: ready' "SWARMLAB_REGISTRY_UPSTREAM=$REPLY MACHINE_STORAGE_PATH=~/.docker/other lab pull pull.yaml"
    kill $!
}

cloud_image_starts() {
    write_crashing_image /home/alice/crash.img
    fails_with 'as planned' 'machine create --no-engine --system ./crash.img n1'
    [[ $OUTPUT == *'has crashed while it was booting'* ]]
}
