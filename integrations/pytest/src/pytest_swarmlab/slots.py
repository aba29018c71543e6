"""The instances in which swarms run. Their names repeat from one test run to the next, so that each finds its lab in the cache."""

from __future__ import annotations

import fcntl
import re
import secrets
from contextlib import suppress
from pathlib import Path

from .commands import CommandFailed, run
from .environment import of_user


class Slot:
    """An instance that is locked until it is released, or until this process ends. Containers that share a store see the lock, too."""

    def __init__(self, number: int) -> None:
        """Raises `BlockingIOError` if the slot is in use."""
        self.instance = f"{_prefix()}-{number}"
        self._lock = (_folder() / f"{number}.lock").open("a")
        try:
            fcntl.flock(self._lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except OSError:
            self._lock.close()
            raise

    @classmethod
    def take(cls) -> Slot:
        """Returns the first slot that is free and empty."""
        number = 0
        while True:
            number += 1
            with suppress(BlockingIOError):
                slot = cls(number)
                if slot.empty():
                    return slot
                slot.release()

    def empty(self) -> bool:
        """Removes the labs that a killed run has left or kept here. Returns False if one of its commands still uses them."""
        names = [name for name, instance in _labs() if instance == self.instance]
        try:
            for name in names:
                run("lab", "down", "--instance", self.instance, name)
        except CommandFailed:
            return False
        return True

    def release(self) -> None:
        self._lock.close()


def remove_abandoned_labs() -> None:
    """Empties the slots that no test run uses."""
    for instance in {instance for _, instance in _labs()}:
        with suppress(BlockingIOError):
            slot = Slot(int(instance.rpartition("-")[2]))
            slot.empty()
            slot.release()


def _labs() -> list[tuple[str, str]]:
    """Returns name and instance of the labs in all slots."""
    return re.findall(rf"^(\S+) .* ({_prefix()}-\d+) *$", run("lab", "ls"), re.MULTILINE)


def _folder() -> Path:
    store = Path(of_user().get("MACHINE_STORAGE_PATH") or Path.home() / ".docker/machine")
    store.mkdir(mode=0o700, parents=True, exist_ok=True)
    (store / "pytest").mkdir(exist_ok=True)
    return store / "pytest"


def _prefix() -> str:
    """Contains a random name of the store, because computers that share a remote host do not see each other's locks."""
    with (_folder() / "name").open("a+") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        file.seek(0)
        name = file.read()
        if not name:
            name = secrets.token_hex(3)
            file.write(name)
    return f"pytest-{name}"
