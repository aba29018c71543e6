"""Fills the table of docs/guides/systems.md: tries each of its rows on each image. UPDATE_GOLDEN=1 writes the results into it."""

import os
import time
from collections.abc import Callable
from pathlib import Path

import pytest
from harness import eventually, on, sh
from publisher import NAMES

GUIDE = Path(__file__).parents[2] / "docs/guides/systems.md"
LAB = """
name: features
defaults:
  system: {}
  folders: shared:/srv/shared
  networks: [{{subnet: 10.10.0.0/24, mtu: 1400}}]
  provision: {{packages: Tree, files: 'motd:/etc/motd', run: 'date +%N >/etc/provisioned'}}
groups: {{db: }}
machines:
  a: {{group: db, ip: 192.168.99.10, disks: [1G], userData: "#cloud-config\\nruncmd: ['hostname >/etc/by-user-data']"}}
  b:
steps:
  - {{on: a, run: hostname, expect: {{stdout: {{text: a}}}}}}
"""
ROWS: dict[str, Callable[[], None]] = {}


class RefusedError(Exception):
    pass


def row(title: str) -> Callable[[Callable[[], None]], None]:
    return lambda trial: ROWS.update({title: trial})


def fault(words: str) -> None:
    output = sh(f"lab fault features {words} || echo failed")
    if "needs the program" in output:
        raise RefusedError(output.split("needs the program ")[1].split(",")[0])
    assert "failed" not in output, output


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


@row("`ssh`, `scp`, `lab exec`, and `ssh` between machines")
def _() -> None:
    sh("machine scp motd a:copy")
    assert sh("lab exec features -- test -e /etc/motd; machine ssh a 'cat copy; ssh b hostname'").endswith("hello\nb")


@row("`provision`, once for all machines")
def _() -> None:
    first, second = (on(name, "tree --version >/dev/null; cat /etc/motd /etc/provisioned") for name in "ab")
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
    results: dict[str, str] = {}
    for title, trial in ROWS.items():
        try:
            trial()
            results[title] = "works"
        except RefusedError as program:
            results[title] = f"refused without `{program}`"

    column = 2 + list(NAMES).index(image)
    lines = [line.split("|") for line in GUIDE.read_text().split("\n")]
    table = {cells[1].strip(): cells for cells in lines if len(cells) == 5 and cells[1].strip() in ROWS}
    if os.environ.get("UPDATE_GOLDEN"):
        for title, cells in table.items():
            cells[column] = f" {results[title]} "
        GUIDE.write_text("\n".join("|".join(cells) for cells in lines))
    assert {title: cells[column].strip() for title, cells in table.items()} == results
