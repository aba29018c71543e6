"""Addresses, subnets and further cards."""

from pathlib import Path

from harness import on, sh


def test_machines_have_different_subnets_side_by_side() -> None:
    sh("machine create m99; docker-machine create -d virtualbox --virtualbox-hostonly-cidr 192.168.98.1/24 m98")
    assert sh("machine ip m99 m98").split() == ["192.168.99.100", "192.168.98.100"]
    on("m98", "docker pull busybox")
    assert "overlaps 192.168.9" in sh("machine create --libvirt-cidr 192.168.0.0/16 wide", fails=True)
    assert "overlap" in sh("machine create --extra-network 192.168.99.128/25 twice", fails=True)


def test_a_swarm_sends_its_data_through_a_second_card() -> None:
    Path("lab.yaml").write_text("""
name: two-cards
defaults: {role: none, networks: [{subnet: 10.10.0.0/24, mtu: 1400}]}
machines: {m1: , m2: {ip: 192.168.56.100}}
steps:
  - {fault: {stop: m2}}
  - {fault: {start: m2}}
  - {on: m2, run: hostname -i; cat /sys/class/net/eth1/mtu, expect: {stdout: "192.168.56.100\\n1400"}}
  - {on: m1, run: docker swarm init --advertise-addr eth0 --data-path-addr eth1, capture: {join: '(SWMTKN\\S+)'}}
  - {on: m2, run: 'docker swarm join --data-path-addr eth1 --token ${join} ${machine.m1.ip}'}
  - {on: m1, run: docker service create --quiet --constraint node.role==manager --publish 8080:80 whoami}
  - {on: m2, run: sudo iptables -I INPUT -i eth0 -p udp --dport 4789 -j DROP}
  - {until: 1m, expect: {http: {url: 'http://192.168.56.100:8080/', timeout: 2s}}}
  - {on: m1, run: ping -c 1 10.10.0.100}
  - {fault: {cut: m2}}
  - {on: m1, run: ping -c 1 -W 1 10.10.0.100, expect: {exit: nonzero}}
""")
    sh("lab run lab.yaml")
    assert 'has a fixed "ip"' in sh("lab up lab.yaml --instance second", fails=True)


def test_large_packets_pass_a_card_with_a_large_mtu() -> None:
    sh("machine create --extra-network 10.10.0.0/24,mtu=9000 n1 n2; machine restart n2")
    on("n1", "ping -c 1 -w 20 -M do -s 8900 10.10.0." + sh("machine ip n2").rsplit(".", 1)[1])
