"""Remembers which tests have passed on this computer, when, and with which sources."""

import hashlib
import os
import sqlite3
import subprocess
import time
from collections.abc import Iterable
from pathlib import Path

from . import durations
from .jobs import Test
from .table import UsageError

#: With another value of one of these, a test checks something else.
SETTINGS = ("MACHINE_ENGINE_VERSION", "ORCHESTRATORS", "PREVIOUS", "REWINDS", "STACKS", "SUITES")


def digest_of_sources(root: Path) -> str:
    """Returns a text that changes with each file that git does not ignore, committed or not, and with the settings of the tests."""
    command = ["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"]
    listed = subprocess.run(command, cwd=root, capture_output=True, check=False)
    if listed.returncode != 0:
        raise UsageError(f"cannot list the sources: {os.fsdecode(listed.stderr).strip()}")
    digest = hashlib.sha256(repr([os.environ.get(name) for name in SETTINGS]).encode())
    for name in sorted(set(os.fsdecode(listed.stdout).split("\0")) - {durations.FILE}):
        file = root / name
        if file.is_file():
            digest.update(os.fsencode(name) + b"\0" + hashlib.sha256(file.read_bytes()).digest())
    return digest.hexdigest()


class History:
    """The last pass of each test. It is outside of the checkout, so that no commit can change it."""

    def __init__(self, file: Path) -> None:
        file.parent.mkdir(parents=True, exist_ok=True)
        try:
            self.database = sqlite3.connect(file, timeout=60)
            self.database.execute("CREATE TABLE IF NOT EXISTS passes (tier, name, sources, time, PRIMARY KEY (tier, name, sources))")
        except sqlite3.DatabaseError as error:
            raise UsageError(f"cannot read the passes of earlier runs: {error}: delete {file}") from error

    def last_passes(self) -> dict[tuple[str, str], float]:
        """Returns the times of day, by tier and name."""
        rows = self.database.execute("SELECT tier, name, max(time) FROM passes GROUP BY tier, name")
        return {(tier, name): when for tier, name, when in rows}

    def passed_with(self, sources: str) -> set[tuple[str, str]]:
        return set(self.database.execute("SELECT tier, name FROM passes WHERE sources = ?", [sources]))

    def record(self, passed: Iterable[Test], failed: Iterable[Test], sources: str) -> None:
        """A failed test loses all its passes, so that the next run begins with it. A passed one keeps those of the last week."""
        now = time.time()
        with self.database:
            self.database.executemany("DELETE FROM passes WHERE tier = ? AND name = ?", [(test.tier.name, test.name) for test in failed])
            for test in passed:
                key = (test.tier.name, test.name)
                self.database.execute("DELETE FROM passes WHERE tier = ? AND name = ? AND time < ?", (*key, now - 7 * 86400))
                self.database.execute("INSERT OR REPLACE INTO passes VALUES (?, ?, ?, ?)", (*key, sources, now))
