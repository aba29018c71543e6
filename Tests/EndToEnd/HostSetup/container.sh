# shellcheck shell=bash disable=SC2034,SC2016 # scripts/test/computers reads the variables, and alice expands hers
# Debian 13 with nothing of Swarmlab but its container image: the README's command with Docker, and a Compose file with Podman.
FORMAT=container INCLUDE=docker.io,docker-cli,podman,crun,netavark,nftables,socat UNPACKS=yes BROWSER=yes MINUTES=70 CPUS=2
PARAMETERS=net.ifnames=0

# An emulated processor needs a quarter of an hour to load the image, so only Docker does that itself.
prepare() {
    unshare --mount skopeo --insecure-policy copy --quiet "docker-archive:$1/opt/swarmlab-container.tar" \
        "containers-storage:[overlay@$1/var/lib/containers/storage+$1/run/containers]localhost/swarmlab:latest"
}

try() {
    [[ -z $(command -v virsh lab qemu-system-x86_64) && ! -e /sys/module/ip_vs ]]
    eventually 120 docker version
    usermod --append --groups docker alice
    ip link set eth0 up
    ip address add 10.0.2.15/24 dev eth0
    socat TCP-LISTEN:7001,fork,reuseaddr TCP:127.0.0.1:7700 &
    run 'docker load --input /opt/swarmlab-container.tar'
    leaves_nothing docker course_is_finished
    [[ -e /sys/module/ip_vs ]]
    run 'docker rmi swarmlab'
    leaves_nothing podman stack_runs
}

host_state() { ip -o link | cut -d: -f2; findmnt -rno TARGET; nft --stateless list ruleset; find /sys/fs/cgroup -name '*lxc*'; }

leaves_nothing() { # ENGINE FUNCTION
    local before
    # Engines set their own networks up for the first container, and keep them.
    "$1" run --rm --publish 127.0.0.1:7700:7000 --entrypoint true swarmlab
    before=$(host_state)
    "$2"
    "$1" volume rm swarmlab
    diff <(echo "$before") <(host_state)
    if pgrep -a 'virt|swarmd'; then return 1; fi
}

course_is_finished() {
    run "$(sed -n 's/^\$ docker run /docker run --detach --name course /p' /opt/swarmlab/README.md)"
    eventually 600 eval 'docker logs course | grep -q http://'
    echo "browser: $(docker logs course 2>/dev/null | grep -o 'http://[!-~]*')"
    until docker exec course test -s /var/lib/swarmlab/machine/finished-lessons.json; do sleep 10; done
    prints 'using light machines, because this computer has no KVM' 'docker logs course'
    run 'docker stop course'
    eventually 120 eval '[[ -z $(docker ps -aq) ]]'
}

stack_runs() {
    printf 'name: shop\nservices:\n  web: {image: traefik/whoami, ports: ["8080:80"]}\n' >/home/alice/compose.yaml
    podman run --rm --privileged -v swarmlab:/var/lib -v /home/alice:/work swarmlab lab try compose.yaml | tee /dev/stderr |
        grep 'shop_web runs (1/1)'
}
