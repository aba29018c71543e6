"""The layers of removed checkpoints. CHECKPOINTS is the number of those that one machine takes."""

import os
import random
from collections.abc import Iterator
from pathlib import Path

import pytest
from harness import on, sh

POOL = "/var/lib/libvirt/images/swarmlab"


@pytest.fixture(autouse=True)
def machine(monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    monkeypatch.setenv("MACHINE_LIGHT", "0")
    monkeypatch.setenv("LAB_CACHE_SIZE", "0")
    Path("lab.yaml").write_text("name: layers\nmachines: {one: {role: none, memory: 512, disks: [1G]}}\n")
    sh("lab up lab.yaml")
    yield
    sh("lab down lab.yaml")
    assert layers() == []


def layers() -> list[Path]:
    return sorted(Path(POOL).glob("*one*.qcow2"))


def megabytes() -> int:
    return sum(layer.stat().st_blocks for layer in layers()) // 2048


def save(name: str) -> None:
    on("one", f"echo {name} | sudo tee file /dev/sdb; sync")
    sh(f"lab checkpoint lab.yaml {name}")


def remove(name: str) -> None:
    assert "Warning" not in sh(f"lab checkpoints lab.yaml --remove {name}")


def expect(name: str) -> None:
    """Reads both disks, not the guest's cache."""
    assert on("one", "echo 3 | sudo tee /proc/sys/vm/drop_caches >/dev/null; cat file; sudo head -n 1 /dev/sdb").split() == [name] * 2


def test_a_removal_frees_what_was_overwritten_or_discarded() -> None:
    empty = megabytes()
    for name in ("first", "second", "third"):
        on("one", "yes | sudo dd of=/dev/sdb bs=1M seek=1 count=100 iflag=fullblock oflag=direct")
        save(name)
    assert megabytes() - empty >= 300
    remove("first")
    remove("second")
    assert 100 <= megabytes() - empty < 150
    sh("lab rewind lab.yaml third")
    expect("third")
    on("one", "sudo blkdiscard --force --offset 1M /dev/sdb; sudo fstrim /")
    remove("third")
    assert megabytes() - empty < 50
    sh("machine restart one")
    expect("third")


def test_checkpoints_outlast_branches_and_killed_merges() -> None:
    seed = random.randrange(10_000)
    print(f"seed {seed}")
    dice = random.Random(seed)
    kept: list[str] = []
    for number in range(int(os.environ.get("CHECKPOINTS", "12"))):
        kept.append(f"c{number}")
        save(kept[-1])
        while len(kept) > dice.randint(1, 4):
            name = kept.pop(dice.randrange(len(kept)))
            sh(f"timeout --foreground -s KILL {dice.uniform(0.2, 1.5):.2f} lab checkpoints lab.yaml --remove {name} || :")
            if name in sh("lab checkpoints lab.yaml").split():
                remove(name)
        if dice.random() < 0.25:
            name = dice.choice(kept)
            sh(f"lab rewind lab.yaml {name}")
            expect(name)
    for name in kept:
        sh(f"lab rewind lab.yaml {name}")
        expect(name)
    for name in kept:
        remove(name)
    assert len(layers()) == 4, "each disk has its first layer, and the current one"


def test_a_machine_that_is_off_takes_more_checkpoints_than_libvirt_has_layers() -> None:
    save("running")
    sh("machine stop one")
    sh("for _ in $(seq 200); do lab checkpoint --replace lab.yaml off; done", timeout=1800)
    assert sh("machine status one") == "Stopped"
    assert len(layers()) < 50
    sh("lab rewind lab.yaml off; machine start one")
    expect("running")
    sh("lab rewind lab.yaml running")
    expect("running")
