# shellcheck shell=bash disable=SC2034,SC2016 # scripts/test/computers reads the variables, and alice expands hers
# Debian 13 with a Docker of its own, which drops the forwarded packets that libvirt's rules in nftables accept. Its containers also
# stand in for those of GitHub's runners.
INCLUDE=libvirt-daemon-driver-lxc,nftables,docker.io,docker-cli MINUTES=60

try() {
    use_nftables
    eventually 120 docker version
    firewall_is_named_and_fixed "Docker's firewall keeps the machines from reaching each other" 'machine create --light n1 && machine create --light n2'
    run 'machine rm -y n1'
    # Docker's own Swarm mode needs more modules than swarmd.
    serves_on_two_machines --orchestrator engine
    run 'machine rm -y n1 n2'
    test_environment_works_in_a_container
    nothing_is_left
}

test_environment_works_in_a_container() {
    local container=(docker run --rm --privileged --network none --volume /usr:/usr:ro --volume /etc:/etc --volume /opt:/opt:ro)
    mkdir -p /tmp/image/{root,tmp,run,var/{tmp,lib/libvirt,log/libvirt,cache/libvirt}}
    cp -d /bin /sbin /lib /lib64 /tmp/image
    ln -s /run /tmp/image/var/run
    tar -C /tmp/image -c . | docker import - runner
    if OUTPUT=$("${container[@]}" runner /opt/swarmlab/scripts/environments/testbed true 2>&1); then return 1; fi
    [[ $OUTPUT == *'is on overlayfs'* ]]
    # The sleep is the process that a runner keeps in the container.
    "${container[@]}" --volume /var/tmp --volume /root runner sh -c 'sleep 3600 & /opt/swarmlab/scripts/environments/in-testbed sh -ec "$0"' '
        machine create --light n1
        machine ssh n1 docker run --rm --memory 64m hello-world
        virsh -c lxc:///system destroy n1
        timeout 30 sh -c "while pgrep dockerd; do sleep 1; done"
        machine start n1
        [ $(find /sys/fs/cgroup -name \*.machine | wc -l) = 1 ]'
}
