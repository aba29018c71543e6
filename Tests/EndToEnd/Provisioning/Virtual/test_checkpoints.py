"""Checkpoints of a swarm, while `lab` is killed, on a full disk, and after many rewinds. REWINDS is the number of these."""

import os
import time
from collections import Counter
from collections.abc import Iterator
from pathlib import Path
from statistics import median

import pytest
from harness import on, sh

LAB = "name: saved\ndefaults: {memory: 768}\nmanagers: 1\nworkers: 1\n"
NODES = ("manager-1", "worker-1")
POOL = "/var/lib/libvirt/images/swarmlab"


def write(text: str) -> None:
    for node in NODES:
        on(node, f"echo {text} >file; sync")


def expect_rewind(checkpoint: str) -> None:
    """Returns to a checkpoint, which has its own name in the file."""
    sh(f"lab rewind lab.yaml {checkpoint}")
    assert [on(node, "cat file") for node in NODES] == [checkpoint] * len(NODES)


def seconds(script: str) -> float:
    start = time.monotonic()
    sh(script)
    return time.monotonic() - start


def is_killed(command: str, after: float) -> bool:
    """Returns False if the command has ended before."""
    return sh(f"timeout --foreground -s KILL {after} {command} >/dev/null 2>&1 || echo $?") == "137"


def resources() -> str:
    """The numbers of disks, files of checkpoints and machines' processes."""
    return sh("""
        find /var/lib/libvirt/images "$MACHINE_STORAGE_PATH/machines" -maxdepth 4 | wc -l
        pgrep -c 'qemu-system|libvirt_lxc'
    """)


def daemons_memory() -> int:
    """The memory of libvirt's daemons in KiB. They are the only processes that outlast a rewind."""
    return sum(map(int, sh("ps -o rss= -C libvirtd,virtlogd").split()))


@pytest.mark.parametrize("light", ["0", "1"], ids=["virtual", "light"])
def test_no_checkpoint_is_lost_and_nothing_remains(light: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("MACHINE_LIGHT", light)
    Path("lab.yaml").write_text(LAB)
    sh("lab up lab.yaml")
    for name in ("first", "second"):
        write(name)
        saving = seconds(f"lab checkpoint lab.yaml {name}")
    rewinding = seconds("lab rewind lab.yaml first")
    before = resources()

    kills: Counter[str] = Counter()
    for share in (0.2, 0.4, 0.6, 0.8):
        write("killed")
        kills["checkpoint"] += is_killed("lab checkpoint lab.yaml killed", after=saving * share)
        if "killed" in sh("lab checkpoints lab.yaml"):
            expect_rewind("killed")
            sh("lab checkpoints lab.yaml --remove killed")
        expect_rewind("first")
        kills["rewind"] += is_killed("lab rewind lab.yaml first", after=rewinding * share / 2)
        expect_rewind("second")
    assert kills["checkpoint"] and kills["rewind"], kills

    memory = daemons_memory()
    times = [seconds("lab rewind lab.yaml first") for _ in range(int(os.environ.get("REWINDS", "3")))]
    expect_rewind("first")
    print(f"{dict(kills)} killed; first and last rewinds: {median(times[:10]):.1f} s, {median(times[-10:]):.1f} s")
    print(f"libvirt's memory: {memory} KiB before, {daemons_memory()} KiB after")
    assert resources() == before
    assert daemons_memory() < memory * 1.5

    # The disks of the second checkpoint build on those of the first. A machine that has booted has left its template.
    sh("lab checkpoints lab.yaml --remove first")
    expect_rewind("second")
    sh("machine restart worker-1")
    write("booted")
    sh("lab up lab.yaml; lab checkpoint lab.yaml booted")
    expect_rewind("second")
    expect_rewind("booted")


@pytest.fixture
def small_pool() -> Iterator[None]:
    """Moves libvirt's pool to a disk that a test can fill."""
    sh(f"mkdir -p {POOL} disk; mount -t tmpfs -o size=8g small disk; cp -a {POOL}/. disk; mount --bind disk {POOL}; umount disk")
    yield
    sh(f"rm -f {POOL}/filler; lab down lab.yaml; umount --lazy {POOL}")


@pytest.mark.usefixtures("small_pool")
@pytest.mark.parametrize("light", ["0", "1"], ids=["virtual", "light"])
def test_a_full_disk_loses_no_checkpoint(light: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("MACHINE_LIGHT", light)
    Path("lab.yaml").write_text(LAB)
    sh("lab up lab.yaml")
    on(NODES[0], "head -c 32M /dev/urandom >/var/tmp/large")
    write("first")
    sh("lab checkpoint lab.yaml first")
    write("later")
    # Enough to begin, but not to finish.
    sh(f"fallocate --length $(($(df --output=avail {POOL} | tail -n 1) - 8192))K {POOL}/filler")
    for command in ("lab checkpoint lab.yaml full", "lab rewind lab.yaml first"):
        assert "no space" in sh(command, fails=True).lower()
    sh(f"rm {POOL}/filler")
    assert "full" not in sh("lab checkpoints lab.yaml")
    expect_rewind("first")
