"""Checkpoints of a swarm, while `lab` is killed and after many rewinds. REWINDS is the number of these."""

import os
import time
from pathlib import Path

import pytest
from commands import on, sh

LAB = "name: saved\ndefaults: {memory: 768}\nmanagers: 1\nworkers: 1\n"
NODES = ("manager-1", "worker-1")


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


def resources() -> str:
    """The numbers of disks, files of checkpoints and machines' processes."""
    return sh("""
        find /var/lib/libvirt/images "$MACHINE_STORAGE_PATH/machines" -maxdepth 4 | wc -l
        pgrep -c 'qemu-system|libvirt_lxc'
    """)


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

    for share in (0.2, 0.4, 0.6, 0.8):
        write("killed")
        sh(f"timeout --foreground -s KILL {saving * share} lab checkpoint lab.yaml killed || :")
        if "killed" in sh("lab checkpoints lab.yaml"):
            expect_rewind("killed")
            sh("lab checkpoints lab.yaml --remove killed")
        expect_rewind("first")
        sh(f"timeout --foreground -s KILL {rewinding * share / 2} lab rewind lab.yaml first || :")
        expect_rewind("second")

    for _ in range(int(os.environ.get("REWINDS", "3"))):
        expect_rewind("first")
    assert resources() == before

    # The disks of the second checkpoint build on those of the first. A machine that has booted has left its template.
    sh("lab checkpoints lab.yaml --remove first")
    expect_rewind("second")
    sh("machine restart worker-1")
    write("booted")
    sh("lab up lab.yaml; lab checkpoint lab.yaml booted")
    expect_rewind("second")
    expect_rewind("booted")
