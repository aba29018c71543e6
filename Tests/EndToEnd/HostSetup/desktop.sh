# shellcheck shell=bash disable=SC2034 # scripts/test/computers reads the variables
# A kernel that lacks what that of Docker Desktop lacks, with Swarmlab's container image. Another program has port 7000, as on a Mac.
FORMAT=container INCLUDE=podman,crun,netavark,iptables,nftables,socat UNPACKS=yes BROWSER=yes MINUTES=60 CPUS=2
PARAMETERS='net.ifnames=0 module_blacklist=nft_fib,nft_fib_inet,nft_fib_ipv4,nft_fib_ipv6,nft_numgen,nft_quota,nft_socket,nft_xfrm'

prepare() {
    unshare --mount skopeo --insecure-policy copy --quiet "docker-archive:$1/opt/swarmlab-container.tar" \
        "containers-storage:[overlay@$1/var/lib/containers/storage+$1/run/containers]localhost/swarmlab:latest"
    # Podman's own rules for nftables need fib.
    printf '[network]\nfirewall_driver = "iptables"\n' >"$1/etc/containers/containers.conf"
}

try() {
    if nft --check 'table ip trial { chain trial { fib daddr type local; }; }'; then return 1; fi
    if nft --check 'table ip trial { chain trial { numgen inc mod 2 == 0; }; }'; then return 1; fi
    ip link set eth0 up
    ip address add 10.0.2.15/24 dev eth0
    socat TCP-LISTEN:7000,fork,reuseaddr /dev/null &
    socat TCP-LISTEN:7001,fork,reuseaddr TCP:127.0.0.1:7700 &
    sh -xc "$(sed -n 's/^\$ docker run /podman run --detach --pids-limit=-1 --name course /p' /opt/swarmlab/README.md)"
    eventually 600 eval 'podman logs course | grep -q http://127.0.0.1:7700/'
    echo "browser: $(podman logs course 2>/dev/null | grep -o 'http://[!-~]*')"
    until podman exec course test -s /var/lib/swarmlab/machine/finished-lessons.json; do sleep 10; done
    podman logs course
    tasks_take_turns "$(podman exec course sh -c 'machine ls --quiet | head -n 1')"
}

tasks_take_turns() { # MACHINE
    local address answers
    podman exec course machine ssh "$1" docker info --format '{{.Swarm.LocalNodeState}}' | grep -x active
    podman exec course machine ssh "$1" docker service create --quiet --name turns --replicas 2 --publish 8099:80 traefik/whoami
    address=$(podman exec course machine ip "$1")
    answers=$(podman exec course curl --silent --max-time 60 --header 'Connection: close' "$address:8099/?[1-8]" | grep ^Hostname)
    echo "$answers"
    [[ $(uniq <<<"$answers" | wc -l) == 8 && $(sort -u <<<"$answers" | wc -l) == 2 ]]
    podman exec course machine ssh "$1" sudo nft list table inet swarmd | grep jhash
}
