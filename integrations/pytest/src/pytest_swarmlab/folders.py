"""Temporary folders, which a later test run removes if their own was killed."""

import fcntl
import os
import re
import shutil
import tempfile
from contextlib import suppress
from pathlib import Path

PREFIX = "swarmlab-"


class Folder:
    """A temporary folder that is locked while it is in use.

    The process ID in its name is not enough: containers that share a temporary folder do not see each other's processes.
    """

    def __init__(self) -> None:
        self._directory = tempfile.TemporaryDirectory(prefix=f"{PREFIX}{os.getpid()}-")
        self.name = self._directory.name
        self._lock: int | None = os.open(self.name, os.O_RDONLY)
        fcntl.flock(self._lock, fcntl.LOCK_SH)

    def cleanup(self) -> None:
        self._directory.cleanup()
        if self._lock is not None:
            os.close(self._lock)
            self._lock = None


def remove_abandoned_folders() -> None:
    for folder in Path(tempfile.gettempdir()).glob(f"{PREFIX}*-*"):
        process = re.fullmatch(rf"{PREFIX}(\d+)-\w{{8}}", folder.name)
        if not process or Path("/proc", process[1]).exists():
            continue
        # It is locked, gone, or another user's.
        with suppress(OSError):
            lock = os.open(folder, os.O_RDONLY | os.O_DIRECTORY)
            try:
                fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
                shutil.rmtree(folder)
            finally:
                os.close(lock)
