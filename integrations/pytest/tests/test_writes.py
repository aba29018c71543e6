"""Tests of the check of acknowledged writes."""

import time
from pathlib import Path

import pytest
from pytest_swarmlab import CommandFailed, Swarm, Writes


def wait_for(writes: Writes, count: int) -> None:
    end = time.monotonic() + 60
    while len(writes.acknowledged) < count and time.monotonic() < end:
        time.sleep(0.01)


def test_only_acknowledged_writes_have_to_be_kept() -> None:
    stored: list[int] = []

    def write(number: int) -> bool:
        if number % 3 == 0:
            raise TimeoutError
        stored.extend([number] if number % 3 == 1 else [])
        return number % 3 == 1

    with Writes(write, lambda: stored, every=0.001) as writes:
        wait_for(writes, 5)
    assert len(writes.acknowledged) >= 5


def test_a_missing_write_fails_the_block(tmp_path: Path) -> None:
    file = tmp_path / "numbers"
    writes = Writes(f"echo $N >>{file}", f"tail -n +2 {file}")
    with pytest.raises(CommandFailed, match=r"1 of \d+ acknowledged writes are lost"), writes:
        wait_for(writes, 3)
    assert writes.lost == writes.acknowledged[:1]


@pytest.mark.parametrize(
    ("write", "read", "message"), [("false | cat", "true", "no write was acknowledged"), (lambda _: True, "false", "cannot be read")]
)
def test_no_write_or_no_read_is_never_a_pass(write: str, read: str, message: str) -> None:
    with pytest.raises(CommandFailed, match=message), Writes(write, read, timeout=2):
        pass


def test_light_machines_do_not_judge_a_power_failure(swarm: Swarm) -> None:
    manager = swarm["manager-1"]

    def writes() -> Writes:
        return swarm.writes(lambda number: manager.succeed(f"echo {number} >>numbers"), lambda: manager.succeed("cat numbers"))

    with writes():
        swarm["worker-1"].kill("docker")
    with pytest.raises(CommandFailed, match="light machines keep unsynced data"), writes():
        swarm["worker-1"].kill()
