"""Checks that a store keeps the writes that it has acknowledged."""

import re
import threading
import time
from collections.abc import Callable, Iterable, Mapping
from concurrent.futures import ThreadPoolExecutor
from types import TracebackType
from typing import Self

from .commands import CommandFailed, capture, excerpt
from .shell import TIMEOUT

Write = str | Callable[[int], object]
"""A shell command that stores `$N`, or a function that stores its argument. A function fails by raising, or by returning False."""
Read = str | Callable[[], str | bytes | Iterable[int | str | bytes]]
"""A shell command that prints all stored numbers, or a function that returns them."""

WRITE_TIMEOUT = 10.0
"""Seconds after which a command that writes is stopped."""

# A failure points at the line of the test.
__tracebackhide__ = True


class Writes:
    """Stores numbered values while its block runs, and reads them back afterwards.

    The block begins after the first acknowledged write, and fails if one is missing at its end. `timeout` limits the wait for that
    write, and for a read that succeeds. `doubt` returns a reason why the absence of losses shows nothing.
    """

    def __init__(
        self,
        write: Write,
        read: Read,
        every: float = 0.05,
        timeout: float = TIMEOUT,
        doubt: Callable[[], str | None] = lambda: None,
        environment: Mapping[str, str] | None = None,
    ) -> None:
        self._environment = environment
        self.acknowledged: list[int] = []
        #: The acknowledged numbers that were missing after the block.
        self.lost: list[int] = []
        self._write, self._read, self._every, self._timeout, self._doubt = write, read, every, timeout, doubt
        self._last_failure = "none has ended"
        self._is_over = threading.Event()
        self._thread = ThreadPoolExecutor(1, thread_name_prefix="swarmlab-writes")

    def __enter__(self) -> Self:
        self._writing = self._thread.submit(self._keep_writing)
        end = time.monotonic() + self._timeout
        try:
            while not self.acknowledged:
                if time.monotonic() > end or self._writing.done():
                    raise CommandFailed(f"no write was acknowledged within {self._timeout:g} s:\n{self._last_failure}")
                time.sleep(0.02)
        except BaseException:
            self._stop()
            raise
        return self

    def __exit__(self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None) -> None:
        self._stop()
        if error is not None:
            return
        acknowledged = list(self.acknowledged)
        stored = self._stored()
        self.lost = [number for number in acknowledged if number not in stored]
        if self.lost:
            raise CommandFailed(f"{len(self.lost)} of {len(acknowledged)} acknowledged writes are lost, the first of them {self.lost[0]}")
        if doubt := self._doubt():
            raise CommandFailed(f"no write is lost, but {doubt}")

    def _stop(self) -> None:
        """Does not wait for a function that hangs on a machine without power."""
        self._is_over.set()
        self._thread.shutdown(wait=False)
        if self._writing.done():
            self._writing.result()

    def _keep_writing(self) -> None:
        # The numbers begin with the clock, so that those of an earlier run cannot stand in for lost ones. They fit into 32 bits.
        number = 1_000_000_000 + int(time.time()) % 1_000_000 * 1000
        while not self._is_over.wait(self._every):
            number += 1
            try:
                write = self._write
                result = self._shell(f"export N={number}; {write}", WRITE_TIMEOUT) if isinstance(write, str) else write(number)
            except Exception as error:  # noqa: BLE001 - a write that has failed may be stored or not
                self._last_failure = str(error)
                continue
            if result is False:
                self._last_failure = "the function has returned False"
            else:
                self.acknowledged.append(number)

    def _stored(self) -> set[int]:
        end = time.monotonic() + self._timeout
        while True:
            try:
                result = self._shell(self._read, self._timeout) if isinstance(self._read, str) else self._read()
                parts = [result] if isinstance(result, str | bytes) else list(result)
            except Exception as error:  # the store may still be starting
                if time.monotonic() > end:
                    raise CommandFailed(f"the writes cannot be read after {self._timeout:g} s:\n{error}") from error
                time.sleep(0.25)
                continue
            texts = (part.decode(errors="replace") if isinstance(part, bytes) else str(part) for part in parts)
            return {int(word) for text in texts for word in re.findall(r"[0-9]{1,18}", text)}

    def _shell(self, command: str, timeout: float) -> str:
        done = capture(["bash", "-e", "-o", "pipefail", "-c", command], f"`{command}`", timeout, self._environment)
        if done.status != 0:
            raise CommandFailed(f"`{command}` ended with {done.status}:\n{excerpt(done.output, 500)}")
        return done.stdout
