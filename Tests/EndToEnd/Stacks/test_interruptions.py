"""What remains when a CI system ends a job."""

import os
import signal
import subprocess
import sys
import time
from pathlib import Path

import pytest
from harness import eventually

TEST = """
import pathlib, time, pytest

def test_waits(swarm):
    with swarm.pause("manager-1", "swarmd"), pytest.raises(AssertionError, match="no manager answers"):
        swarm.wait_for_service("web", timeout=1)
    pathlib.Path("began").write_text(swarm.instance)
    time.sleep(600)
"""


def test_pytest_removes_its_swarm_after_sigterm(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    Path("lab.yaml").write_text("{name: ended, managers: 1}")
    Path("test_waits.py").write_text(TEST)
    # A folder of a process that no longer exists.
    abandoned = tmp_path / "swarmlab-99999999-abcd1234"
    abandoned.mkdir()
    command = [sys.executable, "-m", "pytest", "-p", "pytest_swarmlab.plugin", "--swarmlab=lab.yaml", "--swarmlab-spares=0"]
    with subprocess.Popen(command, env=os.environ | {"TMPDIR": str(tmp_path)}) as run:
        eventually(lambda: Path("began").exists() or run.poll() is not None)
        run.terminate()
    assert Path("began").read_text() not in subprocess.check_output(["lab", "ls"], text=True)
    assert not abandoned.exists()


#: Ignores SIGTERM, and leaves a child behind.
STUBBORN = "trap '' TERM; sleep 600 & echo $! >began.part; mv began.part began; wait"
WAIT = f"subprocess.run({STUBBORN!r}, shell=True)"
SLOW_TEARDOWN = (
    f"@pytest.fixture\ndef slow(swarm):\n    try:\n        yield\n        {WAIT}\n    except BaseException:\n        time.sleep(600)\n"
)
PHASES = {
    "collection": ("", f"{WAIT}\ndef test_it(swarm): pass"),
    "set-up": ("setup: [{on: host, run: 'sleep 600 & echo $! >began.part; mv began.part began; wait'}]", "def test_it(swarm): pass"),
    "test": ("", f"def test_it(swarm): {WAIT}"),
    "teardown": ("", f"{SLOW_TEARDOWN}def test_it(slow): pass"),
}


@pytest.mark.parametrize("phase", PHASES)
def test_sigterm_stops_pytest_and_its_children_within_ten_seconds(phase: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    setup, test = PHASES[phase]
    Path("lab.yaml").write_text(f"name: cancelled\nmanagers: 1\n{setup}")
    Path("test_it.py").write_text(f"import subprocess, time, pytest\n{test}\n")
    run = subprocess.Popen([sys.executable, "-m", "pytest", "-p", "pytest_swarmlab.plugin", "--swarmlab=lab.yaml", "--swarmlab-spares=0"])
    try:
        eventually(Path("began").exists)
        child = Path("/proc", Path("began").read_text().strip(), "exe")
        run.terminate()
        assert run.wait(timeout=10) != 0
    finally:
        run.kill()
    time.sleep(0.2)
    assert not child.exists()
    eventually(lambda: "cancelled" not in subprocess.check_output(["lab", "ls"], text=True), 60)


def test_a_step_ends_when_lab_is_killed(tmp_path: Path) -> None:
    file, process = tmp_path / "lab.yaml", tmp_path / "process"
    file.write_text(
        "{name: killed, machines: {a: {role: none, create: steps}}, steps: [{on: host, run: 'sleep 600 & echo $! >process; wait'}]}"
    )
    with subprocess.Popen(["lab", "run", str(file)]) as run:
        eventually(lambda: process.exists() and process.read_text())
        run.send_signal(signal.SIGKILL)
    eventually(lambda: not Path("/proc", process.read_text().strip(), "exe").exists())
    subprocess.run(["lab", "down", str(file)], check=True)
