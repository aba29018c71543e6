"""Tries each feature that docs/guides/systems.md lists on each image."""

import json
import shlex
import subprocess
import time
from collections.abc import Callable
from pathlib import Path

import pytest
from harness import eventually, on, sh
from publisher import NAMES

GUIDE = Path(__file__).parents[3] / "docs/guides/systems.md"
LAB = """
name: features
defaults:
  system: {}
  folders: shared:/srv/shared
  networks: [{{subnet: 10.10.0.0/24, mtu: 1400}}]
  provision: {{packages: Tree, files: 'motd:/etc/motd', run: 'touch /etc/provisioned'}}
groups: {{db: }}
machines:
  a: {{group: db, ip: 192.168.99.10, disks: [1G], userData: "#cloud-config\\nruncmd: ['hostname >/etc/by-user-data']"}}
  b:
steps:
  - {{on: a, run: hostname, expect: {{stdout: {{text: a}}}}}}
"""
ROWS: dict[str, Callable[[], None]] = {}


def row(title: str) -> Callable[[Callable[[], None]], None]:
    return lambda trial: ROWS.update({title: trial})


def fault(words: str) -> None:
    sh(f"lab fault features {words}")


def reaches(port: int = 22) -> bool:
    return on("a", f"timeout 5 bash -c '</dev/tcp/b/{port}' && echo yes || :") == "yes"


def seconds_ahead() -> float:
    before, clock = time.time(), float(on("a", "date +%s.%N"))
    return max(clock - time.time(), 0) + min(clock - before, 0)


@row("`ls`, `status` and `lab status` without Docker")
def _() -> None:
    assert sh("machine ls --format '{{.State}} {{.DockerVersion}} {{.Error}}' | uniq") == "Running None"
    assert "?" not in sh("lab status features")
    assert on("a", "command -v docker dockerd || :") == ""
    assert "was created without Docker" in sh("machine env a", fails=True)


@row("`lab logs` and `lab forward` without Docker")
def _() -> None:
    on("a", "logger from the journal; sudo systemd-run --quiet python3 -m http.server --directory /etc 8123")
    assert "from the journal" in sh("lab logs features --on a")
    with subprocess.Popen(["lab", "forward", "features"], stdout=subprocess.DEVNULL) as forward:
        try:
            eventually(lambda: sh("curl -s localhost:8123/motd || :") == "hello", 120)
        finally:
            forward.terminate()


@row("No daily upgrades")
def _() -> None:
    assert "apt-daily" not in on("a", "systemctl list-timers; ls /etc/systemd/system/timers.target.wants")


@row("`ssh`, `scp`, `lab exec`, and `ssh` between machines")
def _() -> None:
    sh("machine scp motd a:copy")
    assert sh("lab exec features -- test -e /etc/motd; machine ssh a 'cat copy; ssh b hostname'").endswith("hello\nb")


@row("`provision`, once for all machines")
def _() -> None:
    first, second = (on(name, "tree --version >/dev/null; cat /etc/motd; stat -c %y /etc/provisioned") for name in "ab")
    assert first == second and first.startswith("hello\n")
    assert len({word for name in "ab" for word in on(name, "cat /etc/machine-id; cut -d' ' -f2 /etc/ssh/*ed25519_key.pub").split()}) == 4


@row("`userData`")
def _() -> None:
    assert on("a", "cat /etc/by-user-data") == "a"
    on("b", "test ! -e /etc/by-user-data")


@row("`disk` and `disks`")
def _() -> None:
    assert int(on("a", "df --output=size -BG / | tr -dc 0-9")) >= 19
    assert on("a", "sudo blockdev --getsize64 /dev/sdb /dev/vdb | uniq") == str(1 << 30)


@row("`ip` and `networks`")
def _() -> None:
    assert on("a", "hostname -I; cat /sys/class/net/eth1/mtu").split() == ["192.168.99.10", "10.10.0.10", "1400"]
    on("b", "timeout 20 bash -c '</dev/tcp/10.10.0.10/22'")


@row("`folders`")
def _() -> None:
    on("a", "echo written >/srv/shared/file")
    assert on("b", "cat /srv/shared/file") == sh("cat shared/file") == "written"


@row("The inventory, with the lab's groups")
def _() -> None:
    assert sh("lab inventory features >inventory.yaml; ansible -i inventory.yaml db -m raw -a hostname </dev/null | grep -c CHANGED") == "1"


@row("`lab suspend` and `lab resume`")
def _() -> None:
    sh("lab suspend features; sleep 10; lab resume features")
    assert abs(seconds_ahead()) < 5
    assert on("a", "cat /srv/shared/file || cat /srv/shared/file").endswith("written")


@row("Steps, checkpoints and `lab reset`")
def _() -> None:
    sh("lab run features -- sh -ec 'machine ssh a touch trace; lab reset; machine ssh a test ! -e trace'")
    assert abs(seconds_ahead()) < 5


@row("The fault `cut`")
def _() -> None:
    fault("cut b")
    assert not reaches()
    sh("lab heal features")
    assert reaches()


@row("The fault `block`")
def _() -> None:
    fault("block b --port 22")
    assert not reaches()
    sh("lab heal features")
    assert reaches()


@row("The fault `mtu`")
def _() -> None:
    fault("mtu b --size 600")
    assert reaches()
    on("a", "timeout 15 ssh b true", fails=True)
    sh("lab heal features")
    on("a", "ssh b true")


@row("The fault `slow`")
def _() -> None:
    fault("slow b --loss 100%")
    assert not reaches()
    sh("lab heal features")
    fault("slow a --disk 1M")
    on("a", "timeout 5 dd if=/dev/zero of=large bs=1M count=20 oflag=direct", fails=True)
    sh("lab heal features")
    assert reaches()


@row("The fault `fill`")
def _() -> None:
    fault("fill a")
    assert "No space left" in on("a", "sudo fallocate --length 200M large", fails=True)
    sh("lab heal features")
    on("a", "sudo fallocate --length 200M large; rm -f large")


@row("The fault `clock`")
def _() -> None:
    fault("clock a --ahead 1h")
    assert abs(seconds_ahead() - 3600) < 5
    sh("lab heal features")
    assert abs(seconds_ahead()) < 5
    on("a", "systemctl is-active systemd-timesyncd")


@row("The faults `pause` and `kill` of a process")
def _() -> None:
    on("a", "sudo systemd-run --quiet --unit=sleeper sleep 9999")
    fault("pause a --process sleeper")
    assert on("a", "ps -o state= -C sleep") == "T"
    sh("lab heal features")
    fault("kill a --process sleeper")
    eventually(lambda: on("a", "systemctl is-active sleeper || :") == "failed", 60)


@row("The fault `pause` of a machine")
def _() -> None:
    fault("pause b --for 20s")
    assert not reaches()
    eventually(lambda: "Fault" not in sh("lab status features") and reaches(), 90)
    eventually(lambda: on("b", f"echo $(({int(time.time())} - $(date +%s) < 3))") == "1", 30)


@row("The fault `stall`")
def _() -> None:
    on("b", "sudo systemd-run --quiet sh -c 'while echo >>/writes; do sync /writes; date +%s >>/run/writes; sleep 0.2; done'")
    fault("stall b")
    start = time.time()
    time.sleep(20)
    assert reaches()
    sh("lab heal features")
    writes = [int(word) for word in on("b", "sleep 2; cat /run/writes").split()]
    assert [instant for instant in writes if start + 4 < instant < start + 17] == []
    assert writes[-1] > start + 17


@row("The fault `restore`")
def _() -> None:
    on("b", "echo old >backed-up; sync")
    sh("lab checkpoint features night; lab exec features -- 'echo new >backed-up; sync'")
    sh("lab fault features restore b --checkpoint night", timeout=1800)
    assert [on(name, "cat backed-up") for name in "ab"] == ["new", "old"]


@row("The faults `kill`, `stop` and `start`, through the system's own boot loader")
def _() -> None:
    on("a", "sudo sed -i 's/console=/changed=yes &/' /boot/grub/grub.cfg; sync")
    sh("lab fault features kill a; lab fault features stop b; machine start a b", timeout=1800)
    assert "changed=yes" in on("a", "cat /proc/cmdline")
    assert on("b", "cat /srv/shared/file") == "written"
    on("b", "timeout 20 bash -c '</dev/tcp/10.10.0.10/22'")


@pytest.mark.parametrize("image", NAMES)
def test_the_table_of_the_guide_is_what_happens(image: str) -> None:
    Path("lab.yaml").write_text(LAB.format(NAMES[image]))
    output = sh("mkdir shared; echo hello >motd; lab up lab.yaml", timeout=2400)
    assert output.count("Installing Tree") == 1 and "keeps the machines from" not in output
    for title, trial in ROWS.items():
        start = time.monotonic()
        trial()
        print(f"{title}: {time.monotonic() - start:.0f} s")

    listed = GUIDE.read_text().partition("## What works")[2].splitlines()
    assert {line.removeprefix("* ") for line in listed if line.startswith("* ")} == set(ROWS)


def test_uefi_variables_belong_to_checkpoints_and_to_the_cache(monkeypatch: pytest.MonkeyPatch) -> None:
    variable = "/sys/firmware/efi/efivars/Test-11111111-2222-4333-8444-555555555555"
    # The attributes, 7, make the variable persistent.
    write = f"sudo chattr -i {variable} 2>/dev/null || :; printf '\\7\\0\\0\\0%s' {{}} | sudo dd status=none of={variable}; sync"

    def value() -> str:
        return on("a", f"cat {variable} | tail -c +5")

    monkeypatch.setenv("LAB_CACHE_SIZE", "20G")
    setup = [{"on": "a", "run": write.format("cached")}]
    Path("lab.yaml").write_text(json.dumps({"name": "firmware", "machines": {"a": {"system": NAMES["uefi"]}}, "setup": setup}))
    try:
        sh("lab up lab.yaml", timeout=1500)
        sh(f"machine ssh a {shlex.quote(write.format('changed'))}; lab down firmware")
        assert "cache" in sh("lab up lab.yaml") and value() == "cached"
        sh(f"machine ssh a {shlex.quote(write.format('saved'))}; lab checkpoint firmware saved")
        sh(f"machine ssh a {shlex.quote(write.format('later'))}; lab rewind firmware saved")
        assert value() == "saved"
        # A boot reads the variables from their file.
        sh(f"machine ssh a {shlex.quote(write.format('later'))}; lab fault firmware restore a --checkpoint saved", timeout=1500)
        assert value() == "saved"
    finally:
        sh("lab down lab.yaml; machine image rm labs")
    assert sh("setsid --wait virsh -q vol-list swarmlab | grep nvram || :") == ""
