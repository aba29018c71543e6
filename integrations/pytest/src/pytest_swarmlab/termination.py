"""Stops pytest and its children within ten seconds when a CI system cancels the job."""

import os
import shlex
import signal
import subprocess
import threading
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from types import FrameType
from typing import TYPE_CHECKING

from . import commands
from .environment import of_user

if TYPE_CHECKING:
    from .pool import Pool

GRACE_PERIOD = 8.0 if "PYTEST_XDIST_WORKER" in os.environ else 9.0
"""Seconds for a regular teardown. Docker and GitHub send SIGKILL after ten, and workers must be done before their controller."""


class Termination:
    """Turns SIGTERM and SIGHUP into an interruption, as by Ctrl-C, and ends the process if its teardown takes too long."""

    def __init__(self) -> None:
        self.pool: Pool | None = None
        self._is_requested = False
        self._processes: set[int] = set()
        self._deadline = threading.Timer(GRACE_PERIOD, self._exit)
        self._deadline.daemon = True
        # pytest redirects the original while it captures output.
        self._errors = os.dup(2)
        is_main = threading.current_thread() is threading.main_thread()
        self._signals = [number for number in (signal.SIGTERM, signal.SIGHUP) if is_main and signal.getsignal(number) == signal.SIG_DFL]
        for number in self._signals:
            signal.signal(number, self._interrupt)

    def _interrupt(self, number: int, frame: FrameType | None) -> None:
        if self._is_requested:
            return
        self._is_requested = True
        self._deadline.start()
        # The parent of a process may exit before it.
        self._processes = set(_descendants(os.getpid()))
        if self.pool:
            self.pool.cancel()
        # The plugin stops its own commands, except for those that remove swarms.
        for child in set(_children(os.getpid())) - commands.running:
            _send(child, signal.SIGTERM)
        raise KeyboardInterrupt

    def close(self, *, process_exits: bool) -> None:
        """Finishes a teardown that the signal has interrupted, and restores the signals' default action."""
        if self._is_requested:
            if self.pool:
                with suppress(commands.CommandFailed):
                    self.pool.close()
            self._abandon()
            # A thread of a test could still keep the interpreter from exiting.
            if process_exits:
                return
            self._deadline.cancel()
        for number in self._signals:
            signal.signal(number, signal.SIG_DFL)
        os.close(self._errors)

    def _exit(self) -> None:
        try:
            self._abandon()
        finally:
            os._exit(128 + signal.SIGTERM)

    def _abandon(self) -> None:
        """Kills all children, and leaves the removal of the remaining swarms to a background process."""
        processes, self._processes = self._processes, set()
        for process in processes.union(_descendants(os.getpid())):
            _send(process, signal.SIGKILL)
        pool, self.pool = self.pool, None
        for swarm in pool.swarms if pool else []:
            removal = shlex.join(swarm.command("down"))
            # The pause lets the killed commands release the lab.
            script = f"(sleep 1; {removal}) </dev/null >/dev/null 2>&1 &"
            environment = of_user()
            environment["LAB_INSTANCE"] = ""
            subprocess.run(["sh", "-c", script], env=environment, start_new_session=True, check=False)
            os.write(self._errors, f"\nswarmlab: out of time, so a swarm is removed in the background: {removal}\n".encode())


def _children(process: int) -> list[int]:
    children: list[int] = []
    for task in Path(f"/proc/{process}/task").glob("*/children"):
        with suppress(OSError):
            children += map(int, task.read_text().split())
    return children


def _descendants(process: int) -> Iterator[int]:
    """Leaves out the daemons that `lab` starts for all labs, such as the image registry. They lead sessions of their own."""
    for child in _children(process):
        with suppress(OSError):
            if process == os.getpid() or os.getsid(child) != child:
                yield child
                yield from _descendants(child)


def _send(process: int, number: signal.Signals) -> None:
    with suppress(ProcessLookupError, PermissionError):
        os.kill(process, number)
