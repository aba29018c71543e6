"""Swarms that are prepared while others are tested."""

import sys
import threading
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import suppress
from dataclasses import replace
from pathlib import Path

from .commands import CommandFailed, Progress, cancelled_by
from .folders import remove_abandoned_folders
from .slots import Slot, remove_abandoned_labs
from .startup import Startup
from .swarm import Swarm


class Pool:
    """Keeps fresh swarms ready, and makes used ones fresh again in the background."""

    def __init__(self, file: Path, spares: int, resets: bool, *, startup: Startup | None = None) -> None:
        #: False until a swarm has come up.
        self.works = False
        self._file = file
        self._startup = startup or Startup()
        #: The instances that have had a swarm in this run.
        self._instances: set[str] = set()
        #: The number of tests that will need a swarm after the current one.
        self._later = 0
        self._spares = spares
        self._resets = resets
        # One more than spares, because used swarms are removed meanwhile.
        self._threads = ThreadPoolExecutor(spares + 2, thread_name_prefix="swarmlab")
        self._ready: list[Future[Swarm]] = []
        self._used: list[Swarm] = []
        self._swarms: set[Swarm] = set()
        self._slots: dict[Swarm, Slot] = {}
        self._lock = threading.Lock()
        self._cancelled = threading.Event()
        remove_abandoned_labs()
        remove_abandoned_folders()

    def _create(self, progress: Progress | None = None) -> Swarm:
        with self._lock:
            slot = Slot.take()
            swarm = Swarm(self._file, slot.instance)
            self._slots[swarm] = slot
            self._swarms.add(swarm)
            # Each instance rebuilds its cache entry once.
            ignores_cache = self._startup.ignores_cache and slot.instance not in self._instances
            self._instances.add(slot.instance)
        try:
            with cancelled_by(self._cancelled):
                swarm.create(self._resets, replace(self._startup, progress=progress, ignores_cache=ignores_cache))
        except BaseException:
            self._remove(swarm)
            raise
        self.works = True
        # Light machines cannot save their memory, and there is no need to try again.
        self._resets = self._resets and swarm.can_reset
        return swarm

    def _reset(self, swarm: Swarm) -> Swarm:
        try:
            with cancelled_by(self._cancelled):
                swarm.reset()
        except CommandFailed:
            self._remove(swarm)
            return self._create()
        return swarm

    def _remove(self, swarm: Swarm) -> None:
        # If this fails or is interrupted, `close` tries again.
        with suppress(CommandFailed):
            swarm.remove()
            self.leave(swarm)
            self._slots.pop(swarm).release()

    def _prepare(self) -> Future[Swarm]:
        """Resets a used swarm if there is one, for a test that was not expected, or else creates one."""
        for swarm in self._used:
            if swarm.can_reset:
                self._used.remove(swarm)
                return self._threads.submit(self._reset, swarm)
        # Later swarms come up while tests run, and would print into their output.
        progress = None if self.works or self._ready else self._startup.progress
        return self._threads.submit(self._create, progress)

    def take(self, later: int = sys.maxsize) -> Swarm:
        """Returns a fresh swarm, and begins to prepare the next ones, for up to `later` more tests."""
        self._later = later
        while len(self._ready) < min(self._spares, later) + 1:
            self._ready.append(self._prepare())
        swarm = self._ready.pop(0).result()
        # Not earlier, because the test was waiting for the processors.
        for used in self._used:
            self._threads.submit(self._remove, used)
        self._used = []
        return swarm

    def give_back(self, swarm: Swarm) -> None:
        if swarm.can_reset and len(self._ready) < self._later:
            self._ready.append(self._threads.submit(self._reset, swarm))
        else:
            self._used.append(swarm)

    def leave(self, swarm: Swarm) -> None:
        """Keeps a swarm after the test run."""
        with self._lock:
            self._swarms.discard(swarm)

    @property
    def swarms(self) -> list[Swarm]:
        """The swarms that still have to be removed."""
        return list(self._swarms)

    def cancel(self) -> None:
        """Stops preparing swarms, without waiting."""
        self._cancelled.set()

    def close(self) -> None:
        """Removes all swarms that are left. It can be called again after an interruption."""
        self._threads.shutdown(cancel_futures=True)
        swarms = self.swarms
        with ThreadPoolExecutor() as threads:
            for swarm, _ in zip(swarms, threads.map(Swarm.remove, swarms), strict=True):
                self.leave(swarm)
        # At the start, commands of a killed run may still have used its swarms.
        remove_abandoned_labs()
        for slot in self._slots.values():
            slot.release()
