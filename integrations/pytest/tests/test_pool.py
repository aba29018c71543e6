"""Tests of the pool of swarms, with swarms that only note what happens to them."""

import os
import subprocess
import sys
import tempfile
from concurrent.futures import wait
from pathlib import Path

import pytest
from pytest_swarmlab import CommandFailed, folders, pool, slots
from pytest_swarmlab.startup import Startup


class FakeSwarm:
    """Stands for a swarm of virtual machines, which have checkpoints, or of light ones."""

    log: list[str]
    instances: list[str]
    is_light: bool
    fails_to_reset: bool
    saved: list[str]
    """The swarms for which a checkpoint was tried."""
    startups: list[Startup]

    def __init__(self, file: Path, instance: str) -> None:
        self.instances.append(instance)
        self.number = str(len(self.instances))
        self.can_reset = False

    def create(self, with_checkpoint: bool, startup: Startup) -> None:
        self.startups.append(startup)
        self.log.append(f"create {self.number}")
        if with_checkpoint:
            self.saved.append(self.number)
        self.can_reset = with_checkpoint and not self.is_light

    def reset(self) -> None:
        if self.fails_to_reset:
            raise CommandFailed("no space left on device")
        self.log.append(f"reset {self.number}")

    def remove(self) -> None:
        self.log.append(f"remove {self.number}")


@pytest.fixture(autouse=True)
def store(monkeypatch: pytest.MonkeyPatch, tmp_path_factory: pytest.TempPathFactory) -> None:
    monkeypatch.setenv("MACHINE_STORAGE_PATH", str(tmp_path_factory.mktemp("store")))


@pytest.fixture
def fake(monkeypatch: pytest.MonkeyPatch) -> type[FakeSwarm]:
    monkeypatch.setattr(pool, "Swarm", FakeSwarm)
    monkeypatch.setattr(slots, "run", lambda *command: "")
    FakeSwarm.instances = []
    FakeSwarm.startups = []
    FakeSwarm.log, FakeSwarm.is_light, FakeSwarm.fails_to_reset, FakeSwarm.saved = [], False, False, []
    return FakeSwarm


def use(spares: int, tests: int) -> list[str]:
    """Returns the numbers of the swarms that successive tests get. Swarms that are created at once get theirs in any order."""
    swarms = pool.Pool(Path("cluster.yaml"), spares, resets=True)
    numbers = []
    for _ in range(tests):
        swarm = swarms.take()
        numbers.append(swarm.number)  # type: ignore[attr-defined]
        swarms.give_back(swarm)
    swarms.close()
    return numbers


def test_two_virtual_swarms_take_turns(fake: type[FakeSwarm]) -> None:
    assert use(spares=1, tests=5) in (["1", "2", "1", "2", "1"], ["2", "1", "2", "1", "2"])
    assert sorted(entry for entry in fake.log if "reset" not in entry) == ["create 1", "create 2", "remove 1", "remove 2"]


def test_without_a_spare_one_swarm_is_enough(fake: type[FakeSwarm]) -> None:
    assert use(spares=0, tests=3) == ["1", "1", "1"]


def test_each_test_gets_new_light_machines(fake: type[FakeSwarm]) -> None:
    fake.is_light = True
    assert len(set(use(spares=1, tests=3))) == 3
    assert {entry.split()[1] for entry in fake.log if "create" in entry} == {entry.split()[1] for entry in fake.log if "remove" in entry}
    assert "3" not in fake.saved


def test_a_swarm_that_cannot_be_reset_is_replaced(fake: type[FakeSwarm]) -> None:
    fake.fails_to_reset = True
    assert use(spares=1, tests=3)[2] in ("3", "4")


def test_the_next_run_has_the_same_instances(fake: type[FakeSwarm]) -> None:
    use(spares=1, tests=2)
    use(spares=1, tests=2)
    assert fake.instances[:2] == fake.instances[2:]
    assert len(set(fake.instances)) == 2


@pytest.mark.parametrize(("spares", "tests", "work"), [(1, 1, ["create"]), (3, 2, ["create"] * 2), (0, 2, ["create", "reset"])])
def test_no_swarm_is_prepared_that_no_test_will_use(fake: type[FakeSwarm], spares: int, tests: int, work: list[str]) -> None:
    swarms = pool.Pool(Path("cluster.yaml"), spares, resets=True)
    for later in reversed(range(tests)):
        swarms.give_back(swarms.take(later))
    # Closing would cancel needless work that has not started yet.
    wait(swarms._ready)
    swarms.close()
    assert [entry.split()[0] for entry in fake.log if "remove" not in entry] == work


def test_an_unexpected_test_gets_a_swarm_that_is_reset(fake: type[FakeSwarm]) -> None:
    swarms = pool.Pool(Path("cluster.yaml"), 0, resets=True)
    for _ in range(2):
        swarms.give_back(swarms.take(0))
    swarms.close()
    assert fake.log == ["create 1", "reset 1", "remove 1"]


def test_an_instance_ignores_the_cache_only_once(fake: type[FakeSwarm]) -> None:
    fake.fails_to_reset = True
    swarms = pool.Pool(Path("cluster.yaml"), 0, resets=True, startup=Startup(ignores_cache=True, progress=print))
    for later in (1, 0):
        swarms.give_back(swarms.take(later))
    swarms.close()
    assert fake.startups == [Startup(ignores_cache=True, progress=print), Startup()]


def first_instance(monkeypatch: pytest.MonkeyPatch) -> str:
    monkeypatch.setattr(slots, "run", lambda *command: "")
    slot = slots.Slot.take()
    slot.release()
    return slot.instance


def test_a_swarm_of_a_killed_run_that_is_still_locked_is_avoided_and_removed_later(
    fake: type[FakeSwarm], monkeypatch: pytest.MonkeyPatch
) -> None:
    instance = first_instance(monkeypatch)
    attempts: list[str] = []

    def run(*command: str) -> str:
        if command == ("lab", "ls"):
            return f"cluster 3/3 up c.yaml {instance}  \ncluster 3/3 up c.yaml pytest-other-1\n"
        attempts.append(command[3])
        raise CommandFailed("another lab command is using the lab")

    monkeypatch.setattr(slots, "run", run)
    swarms = pool.Pool(Path("cluster.yaml"), 0, resets=False)
    swarms.take()
    attempts.clear()
    swarms.close()
    assert attempts == [instance]
    assert instance not in fake.instances


def test_swarms_of_another_run_stay_until_it_ends(monkeypatch: pytest.MonkeyPatch) -> None:
    instance = first_instance(monkeypatch)
    commands: list[str] = []

    def run(*command: str) -> str:
        commands.append(command[1])
        return f"cluster 3/3 up c.yaml {instance}\n"

    monkeypatch.setattr(slots, "run", run)
    script = "from pytest_swarmlab import slots; slot = slots.Slot(1); print(flush=True); input()"
    environment = os.environ | {"PYTHONPATH": str(Path(pool.__file__).parents[1])}
    with subprocess.Popen([sys.executable, "-c", script], stdin=subprocess.PIPE, stdout=subprocess.PIPE, env=environment) as other:
        assert other.stdout and other.stdout.readline() == b"\n"
        slots.remove_abandoned_labs()
        assert "down" not in commands
        other.kill()
    slots.remove_abandoned_labs()
    assert "down" in commands


def test_only_folders_of_ended_runs_are_removed(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    monkeypatch.setattr(tempfile, "tempdir", str(tmp_path))
    # A run in another container has a process ID that does not exist here.
    monkeypatch.setattr(os, "getpid", lambda: 99999999)
    used = folders.Folder()
    (tmp_path / "swarmlab-99999998-abcdefgh").mkdir()
    folders.remove_abandoned_folders()
    assert list(tmp_path.iterdir()) == [Path(used.name)]
    used.cleanup()


def test_swarms_that_are_left_up_are_not_removed(fake: type[FakeSwarm]) -> None:
    swarms = pool.Pool(Path("cluster.yaml"), 0, resets=False)
    swarms.leave(swarms.take())
    swarms.close()
    assert fake.log == ["create 1"]
