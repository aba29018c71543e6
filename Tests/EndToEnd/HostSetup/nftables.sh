# shellcheck shell=bash disable=SC2034,SC2016 # scripts/test/computers reads the variables, and alice expands hers
# Debian 13 with libvirt's rules in nftables. They do not count for ufw, which then also blocks names and forwarded packets.
# Once ufw lets the machines out, a closed network still keeps those of trials, tests and classes from a mock office.
INCLUDE=libvirt-daemon-driver-lxc,nftables,ufw MINUTES=60

try() {
    use_nftables
    modprobe br_netfilter
    ufw --force enable
    firewall_is_named_and_fixed 'ufw keeps the machines from reaching' 'machine create --light n1'
    serves_on_two_machines
    nft list table ip libvirt_network >/dev/null
    prints '192\.168\.[0-9.]+ +n2' 'machine ssh n1 getent hosts n2'
    run 'machine rm -y n1 n2'
    create_office
    labs_stay_inside
    nothing_is_left
    if nft list tables | grep swarmlab; then return 1; fi
}

# The office records the ports of all packets that reach it, and this computer those that pass the closed network for its port 6379.
create_office() {
    local table='table ip arrivals { set ports { type inet_service; flags dynamic; }; chain record { type filter hook input priority -5;'
    ip netns add office
    ip link add lan0 type veth peer name eth0 netns office
    ip address add 198.51.100.1/24 dev lan0
    ip link set lan0 up
    ip -n office address add 198.51.100.10/24 dev eth0
    ip -n office link set eth0 up
    ip netns exec office nft "$table add @ports { th dport }; }; }"
    nft "$table tcp dport 6379 add @ports { tcp dport }; }; }"
    echo 'nameserver 198.51.100.10' >/etc/resolv.conf
    run 'cp -r /opt/swarmlab/Tests/EndToEnd/Isolation/shop .'
}

# Checks the ports at which packets have arrived since the last call.
has_reached() { # PORTS
    local list=(nft --numeric list set ip arrivals ports) flush=(nft flush set ip arrivals ports) found
    found=$({ ip netns exec office "${list[@]}" && "${list[@]}"; } | sed -n '/elements/,/}/p' | tr -cs 0-9 '\n' | sort -n | xargs)
    ip netns exec office "${flush[@]}"
    "${flush[@]}"
    echo "Packets have arrived at these ports: $found"
    [[ $found == "$1" ]]
}

labs_stay_inside() {
    local shop='cd shop && export MACHINE_LIGHT=1 DOCKER_HOST=tcp://198.51.100.10:2375 SWARMLAB_REGISTRY_UPSTREAM=http://127.0.0.1:9 &&'
    local reach='cat .env reach.sh | docker-machine ssh manager-1 docker run --rm -i busybox sh'
    prints 'refused connections to .*198.51.100.10:5432.*mail.office.example' "$shop lab try --workers 0 compose.yaml"
    has_reached ''
    run "$shop lab try --workers 0 --allow 198.51.100.10:5432 --allow 198.51.100.1:6379 compose.yaml"
    has_reached '5432 6379'
    # An emulated computer is too busy for a verdict.
    prints '"id" : "reboot' "$shop lab try --survive --only reboot --managers 1 --no-advice --format json compose.yaml || :"
    has_reached ''
    run "$shop lab run --keep cluster.yaml -- sh -c '$reach'"
    has_reached ''
    nft delete "$(nft list tables | grep swarmlab)"
    eventually 120 sh -c 'nft list tables | grep swarmlab'
    run "$shop $reach"
    has_reached ''
    run "$shop lab up --allow all cluster && $reach && lab down cluster"
    has_reached '53 2375 5432 6379'
    run "$shop lab class up cluster.yaml --light --students 1 --address 127.0.0.1 --overcommit"
    run "$shop export MACHINE_STORAGE_PATH=~/.docker/machine/instances/cluster-01 && $reach"
    run 'lab class down cluster'
    has_reached ''
}
