"""Firewalls and other programs on the host."""

import socket
from pathlib import Path

import pytest
from harness import dropping, on, sh


def remains() -> str:
    # In a terminal, virsh would start polkit's agent, which complains.
    virsh = "setsid --wait virsh -q"
    return sh(f"machine ls -q; {virsh} -c lxc:///system list --all; {virsh} net-list --all; pgrep -af 'registry [s]erve' || :")


def test_port_5000_stays_free() -> None:
    sh("machine create n1")
    with socket.create_server(("0.0.0.0", 5000)):
        on("n1", "docker pull busybox")
    sh("machine rm -y n1")


@pytest.mark.parametrize(
    ("port", "command", "message"),
    [
        (27315, "machine create n1", "another program listens on port 27315"),
        (53, "machine create n1", "a name or DHCP server of this computer listens on all addresses"),
        (8443, "lab class up tutorial-3-nodes", "listens on port 8443 of localhost; choose another one with --port"),
    ],
)
def test_a_taken_port_is_named(port: int, command: str, message: str) -> None:
    with socket.create_server(("0.0.0.0", port)):
        assert message in sh(command, fails=True)
    assert remains() == ""


@pytest.mark.parametrize(("port", "target"), [(27315, "the image registry"), (53, "this computer's name server")])
def test_a_firewall_is_named_with_a_fix_that_works(port: int, target: str, tmp_path: Path) -> None:
    (tmp_path / "x.yaml").write_text("name: x\nmachines: {m1: none}\n")
    # With its first network, libvirt puts its own rules before all others.
    sh("machine create n1; machine rm -y n1")
    with dropping(f"! -i lo -p tcp --dport {port}"):
        output = sh(f"lab up {tmp_path}/x.yaml", fails=True)
        assert f"a firewall of this computer keeps the machines from reaching {target}" in output
        assert remains() == ""
        assert "warn firewall: a firewall of this computer" in sh("machine doctor")
        fix = output.partition("To fix it: ")[2].splitlines()[0].replace("sudo ", "")
        sh(fix)
        findings = sh("machine doctor")
        assert "ok   firewall" in findings and 'ok   containers: "create --light" works' in findings
        sh(fix.replace("-I INPUT", "-D INPUT"))
    assert remains() == ""


def test_a_flushed_firewall_is_named_with_its_fix() -> None:
    # libvirt creates its chains once, with its first network.
    sh("machine create n1; machine rm -y n1")
    rules = sh("iptables-save")
    sh("nft flush ruleset")
    try:
        assert "To fix it: sudo systemctl restart" in sh("machine create n1", fails=True)
    finally:
        sh(f"iptables-restore <<'END'\n{rules}\nEND")
    assert remains() == ""


def test_doctor_says_what_it_has_not_tried() -> None:
    findings = sh("MACHINE_LIGHT=0 machine doctor")
    assert "ok   containers: are not tried" in findings and "ok   firewall: is not tried" in findings


def test_a_small_tmp_does_not_stop_the_build_of_the_guest_image() -> None:
    """The build gets as far as its mirror, at whose port nothing listens."""
    # The checkout itself may be in /tmp.
    copy = f"cp -r {Path(__file__).parents[3]}/images/node $SWARMLAB_BED_FILES; cd $SWARMLAB_BED_FILES"
    build = "mount -t tmpfs -o size=50m tmpfs /tmp; MIRROR=http://127.0.0.1:1 timeout 20 node/build image"
    assert "/tmp has 50 MB left" in sh(f"{copy}; TMPDIR=/tmp unshare --mount sh -c '{build}'", fails=True)
    assert "==> Installing Debian" in sh(f"{copy}; unset TMPDIR; unshare --mount sh -c '{build}'", fails=True)
