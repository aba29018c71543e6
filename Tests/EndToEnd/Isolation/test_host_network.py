"""Hosts whose firewall or routes differ from the test environment's, and the advice for refused connections."""

import re
from collections.abc import Iterator
from pathlib import Path

import pytest
from harness import on, sh
from production import DATABASE, INTERNET, OFFICE

BLOCKED = "Docker's firewall keeps the machines from reaching the internet. To fix it: sudo sed"


@pytest.fixture
def forward_policy() -> Iterator[None]:
    """Drops forwarded packets as Docker does beside libvirt's nftables backend. Since 27.3, bridged ones pass."""
    chain = "chain forward { type filter hook forward priority 0; policy drop; iifname virbr* oifname virbr* accept; }"
    sh(f"ip link add docker0 type bridge; nft 'table ip docker {{ {chain}; }}'".replace("virbr*", '"virbr*"'))
    yield
    sh("ip link delete docker0; nft delete table ip docker")


@pytest.mark.usefixtures("forward_policy")
def test_creation_names_dockers_forward_policy() -> None:
    Path("plain.yaml").write_text("{name: plain, machines: {m1: none}}")
    assert BLOCKED in sh(f"lab up plain.yaml --allow {OFFICE}:{DATABASE}", fails=True)
    assert BLOCKED in sh(f"MIRROR=http://{INTERNET}:443 timeout 100 machine create --provision-package tree n1", fails=True)
    # Tutorials need no internet, so this only warns.
    assert BLOCKED in sh(f"MIRROR=http://{INTERNET}:443 lab up plain.yaml")
    assert BLOCKED not in sh("lab down plain; lab up plain.yaml --allow none")


def test_creation_works_beside_a_docker_that_lets_machines_out() -> None:
    Path("plain.yaml").write_text("{name: plain, machines: {m1: none}}")
    sh("ip link add docker0 type bridge")
    try:
        assert "firewall" not in sh(f"lab up plain.yaml --allow {OFFICE}:{DATABASE}")
    finally:
        sh("ip link delete docker0")


def test_the_internet_excludes_what_a_vpn_routes_in_a_table_of_its_own() -> None:
    Path("plain.yaml").write_text("{name: plain, allow: [internet], machines: {m1: none}}")
    sh(f"ip route add {INTERNET}/32 via 100.64.0.2 table 51820")
    try:
        sh("lab up plain.yaml")
        on("m1", f"timeout 5 bash -c '</dev/tcp/{INTERNET}/443'", fails=True)
    finally:
        sh("ip route flush table 51820")


def test_the_suggested_option_can_be_pasted() -> None:
    # apt asks for an SRV record first.
    command = f"dig +short SRV _http._tcp.db.office.example; nc -z -w 5 db.office.example {DATABASE}"
    Path("plain.yaml").write_text(f"{{name: plain, machines: {{m1: none}}, steps: [{{on: m1, run: '{command}'}}]}}")
    output = sh("lab run plain.yaml --allow none", status=1)
    (option,) = set(re.findall(r"add (--allow \S+),", output))
    assert option == "--allow db.office.example" and "_http" not in output.partition("has refused")[2]
    sh(f"lab run plain.yaml {option}")
