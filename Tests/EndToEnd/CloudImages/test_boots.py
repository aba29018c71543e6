"""First boots that go wrong, and the list of systems of lab run."""

from pathlib import Path
from xml.etree import ElementTree

import pytest
from harness import dropping, eventually, on, sh
from publisher import IMAGES, NAMES


def test_an_image_without_cloud_init_is_named() -> None:
    output = sh(f"machine create --no-engine --system {IMAGES}/plain.qcow2 n1", fails=True, timeout=1000)
    assert "cloud-init has not run" in output and "localhost login:" in output
    assert sh("machine ls -q") == ""


@pytest.mark.parametrize(
    ("image", "data", "message"),
    [
        ("ubuntu", "packges: [tree]", "'packges' was unexpected"),
        ("rocky", "runcmd: [a: {", "Failed loading yaml"),
        ("ubuntu", "runcmd: ['echo no such mirror; false']", "no such mirror"),
    ],
    ids=["unknown-key", "not-yaml", "failing-command"],
)
def test_user_data_that_fail_give_the_message_of_cloud_init(image: str, data: str, message: str) -> None:
    Path("cloud.yaml").write_text(f"#cloud-config\n{data}\n")
    assert message in sh(f"machine create --no-engine --system {NAMES[image]} --user-data cloud.yaml n1", fails=True, timeout=1000)
    assert sh("machine ls -q") == ""


def test_a_first_boot_that_never_ends_times_out_with_its_console() -> None:
    Path("cloud.yaml").write_text("#cloud-config\nbootcmd: [sleep 9999]\n")
    output = sh("machine create --no-engine --system ubuntu-24.04 --user-data cloud.yaml --timeout 60 n1", fails=True)
    assert "has not finished its boot within 60 s" in output and "The end of its console" in output
    assert sh("machine ls -q") == ""


def test_user_data_may_replace_the_users_and_reboot() -> None:
    data = "#cloud-config\nusers: [anna]\nbootcmd: ['echo >>/var/boots']\npower_state: {mode: reboot}\n"
    Path("cloud.yaml").write_text(data, encoding="utf-16", newline="\r\n")
    sh("machine create --no-engine --system ubuntu-24.04 --user-data cloud.yaml n1", timeout=1500)
    assert on("n1", "id -un anna; wc -l </var/boots") == "anna\n2"


def test_a_script_waits_for_the_locks_of_apt() -> None:
    holder = "import fcntl, time; lock = open('/var/lib/apt/lists/lock', 'w'); fcntl.lockf(lock, fcntl.LOCK_EX); time.sleep(90)"
    Path("cloud.yaml").write_text(f'#cloud-config\nruncmd: [[systemd-run, python3, -c, "{holder}"], [sleep, "10"]]\n')
    Path("script.sh").write_text("apt-get update; hostname")
    sh("machine create --no-engine --system debian-13 --user-data cloud.yaml --provision-script script.sh n1", timeout=1500)


def test_a_firewall_of_this_computer_is_named() -> None:
    Path("lab.yaml").write_text("{name: blocked, machines: {a: {system: debian-12}}}")
    # With its first network, libvirt puts its own rules before all others.
    sh("machine create --light n1; machine rm -y n1")
    with dropping("! -i lo -p tcp --dport 53"):
        assert "keeps the machines from reaching this computer's name server" in sh("lab up lab.yaml", timeout=1000)


def test_a_lab_runs_once_for_each_system() -> None:
    Path("lab.yaml").write_text("{name: each, machines: {a: {system: debian-13}}}")
    command = "sh -c 'machine ssh a command -v netplan || machine ssh a test -e /usr/sbin/netplan'"
    output = sh(f"lab run lab.yaml --system ubuntu-24.04,debian-12 --junit junit.xml --artifacts out -- {command}", status=1, timeout=2000)
    assert "passed with ubuntu-24.04" in output and "FAILED with debian-12" in output
    suites = [(suite.get("name"), suite.get("failures")) for suite in ElementTree.parse("junit.xml").getroot()]
    assert suites == [("each (ubuntu-24.04)", "0"), ("each (debian-12)", "1")]
    assert sh("cat out/debian-12/*/swarm.txt") == "The lab has no swarm."
    assert "sudo" in sh("cat out/debian-12/*/a.log")


def test_a_name_does_not_lead_around_a_fault_on_a_stored_machine_with_llmnr() -> None:
    Path("lab.yaml").write_text("{name: former, defaults: {system: debian-13}, machines: {a: , b: }}")
    sh("lab up lab.yaml", timeout=2000)
    for name in "ab":
        on(name, "sudo sed -i /LLMNR/d /etc/systemd/resolved.conf.d/swarmlab.conf && sudo systemctl restart systemd-resolved")
    eventually(lambda: "fe80:" in on("a", "getent ahostsv6 b || :"), 120)
    sh("lab fault former cut b")
    assert "fe80:" not in on("a", "getent ahostsv6 b || :")
    assert "timed out" in on("a", "ssh -o ConnectTimeout=10 b true 2>&1 || :")
    sh("lab heal former")
    assert on("a", "ssh b hostname") == "b"
