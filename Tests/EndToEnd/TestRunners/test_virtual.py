"""Resets and checkpoints of virtual machines."""

import re
import subprocess
from datetime import datetime
from pathlib import Path

import pytest
from harness import eventually, sh


@pytest.fixture(autouse=True)
def virtual_machines(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("MACHINE_LIGHT", "0")


def test_a_reset_restores_the_memory_and_replaces_a_removed_machine() -> None:
    Path("lab.yaml").write_text(
        "{name: reset, orchestrator: engine, machines: {db: {role: none}}, steps: [{on: db, run: echo steps >/dev/shm/state}]}"
    )
    Path("test.sh").write_text(
        """
        check() { lab exec -- "grep steps /dev/shm/state && ip address | grep $LAB_ADDRESS_DB/"; }
        lab exec -- 'echo test >/dev/shm/state'
        lab fault kill db
        lab reset --format json | grep rewind
        check
        docker-machine rm -y db
        lab reset --format json | grep recreate
        check
        lab exec -- 'echo failure >/dev/shm/state'
        exit 3
        """
    )
    try:
        output = sh("lab run --on-failure checkpoint -- bash -e test.sh", status=3, timeout=1800)
        (rewind,) = re.findall(r"Return to this instant: (.*)", output)
        assert sh(f"lab exec -- rm /dev/shm/state; {rewind}; lab exec -- cat /dev/shm/state").endswith("db | failure")
    finally:
        sh("lab down")


def test_a_checkpoint_pauses_machines_of_different_sizes_together() -> None:
    Path("lab.yaml").write_text("{name: sizes, orchestrator: engine, machines: {small: {role: none}, large: {role: none, memory: 4096}}}")
    try:
        sh("lab up; lab exec --on large -- 'yes | head -c 1500M >/dev/shm/data'", timeout=1800)
        with (
            Path("events").open("w") as log,
            subprocess.Popen(["virsh", "qemu-monitor-event", "--loop", "--timestamp", "--timeout", "900"], stdout=log) as watch,
        ):
            try:
                # Shows that the watch has begun.
                eventually(lambda: sh("virsh suspend small; virsh resume small; cat events").count("RESUME"))
                sh("lab checkpoint both")
                eventually(lambda: re.search(r"RESUME.*'large'", Path("events").read_text()))
            finally:
                watch.terminate()
    finally:
        sh("lab down")
    events = re.findall(r"^(\S+ \S+): event (STOP|RESUME) .*'(\w+)'", Path("events").read_text(), re.MULTILINE)
    last = {(event, machine): datetime.fromisoformat(time) for time, event, machine in events}
    stops = sorted([last["STOP", "small"], last["STOP", "large"]])
    alone, paused = stops[1] - stops[0], last["RESUME", "large"] - stops[0]
    print(f"one machine stood still alone for {alone} of {paused}")
    assert alone < paused / 4
