"""The test runs that use a store of machines, and whether they have ended."""

import fcntl
import os
from contextlib import suppress
from functools import cache
from pathlib import Path

from .environment import of_user


@cache
def _lock_file(store: str) -> int:
    """Opens the file in which each run locks the byte at its process ID. Closing it would release the lock."""
    Path(store).mkdir(mode=0o700, parents=True, exist_ok=True)
    return os.open(Path(store, "pytest.lock"), os.O_RDWR | os.O_CREAT, 0o600)


def _store() -> str:
    return of_user().get("MACHINE_STORAGE_PATH") or str(Path.home() / ".docker/machine")


def announce() -> None:
    """Marks this process as running until it ends. Containers that share a store do not see each other's processes."""
    # Without the lock, other runs still see the process if they are in the same container.
    with suppress(OSError):
        fcntl.lockf(_lock_file(_store()), fcntl.LOCK_SH, 1, os.getpid())


def has_ended(process: int) -> bool:
    if Path("/proc", str(process)).exists():
        return False
    try:
        fcntl.lockf(_lock_file(_store()), fcntl.LOCK_EX | fcntl.LOCK_NB, 1, process)
    except (BlockingIOError, PermissionError):
        return False
    fcntl.lockf(_lock_file(_store()), fcntl.LOCK_UN, 1, process)
    return True
