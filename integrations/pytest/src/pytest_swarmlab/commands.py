"""Programs that the plugin runs on this computer."""

import os
import re
import selectors
import shlex
import subprocess
import threading
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from contextvars import ContextVar
from dataclasses import dataclass

from .environment import of_user

MAX_OUTPUT = 32 << 20
"""Bytes that a command may print."""

STOP_TIMEOUT = 4.0
"""Seconds that a program has to stop its children and clean up, before it is killed."""

running: set[int] = set()
"""The process IDs of the programs that are running."""

Progress = Callable[[str], None]
"""Receives each line of a program's standard error."""

_cancellation: ContextVar[threading.Event | None] = ContextVar("cancellation", default=None)


class CommandFailed(AssertionError):
    """A command ended with the wrong status, or not in time."""


class Cancelled(Exception):
    """A command was stopped because the test run is ending."""


@contextmanager
def cancelled_by(event: threading.Event) -> Iterator[None]:
    """Stops the commands that this thread runs in the block as soon as `event` is set."""
    token = _cancellation.set(event)
    try:
        yield
    finally:
        _cancellation.reset(token)


def _check_cancellation() -> None:
    if (event := _cancellation.get()) and event.is_set():
        raise Cancelled


@dataclass(frozen=True)
class Result:
    status: int
    stdout: str
    stderr: str
    #: Standard output and standard error, in order of arrival.
    output: str


def capture(
    command: Sequence[str], title: str, timeout: float, environment: Mapping[str, str] | None = None, progress: Progress | None = None
) -> Result:
    """Runs a program. Stops it if it takes too long or prints too much, with an error that begins with `title`."""
    stdout, output, end = bytearray(), bytearray(), time.monotonic() + timeout
    stderr = bytearray()
    reported = 0
    pipe = subprocess.PIPE
    _check_cancellation()
    process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=pipe, stderr=pipe, env=environment)
    running.add(process.pid)
    try:
        with selectors.DefaultSelector() as streams:
            for stream in filter(None, (process.stdout, process.stderr)):
                streams.register(stream, selectors.EVENT_READ)
            # The ssh that holds a connection inherits the pipes, so the end of the program counts, not theirs.
            while (ready := streams.select(0.02)) or process.poll() is None or (ready := streams.select(0)):
                for key, _ in ready:
                    if not (piece := os.read(key.fd, 1 << 16)):
                        streams.unregister(key.fileobj)
                    output += piece
                    (stdout if key.fileobj is process.stdout else stderr).extend(piece)
                while progress and (line_end := stderr.find(b"\n", reported)) >= 0:
                    progress(_text(stderr[reported:line_end]))
                    reported = line_end + 1
                _check_cancellation()
                if len(output) > MAX_OUTPUT or time.monotonic() > end:
                    reason = (
                        f"printed more than {MAX_OUTPUT >> 20} MiB" if len(output) > MAX_OUTPUT else f"did not end within {timeout:g} s"
                    )
                    raise CommandFailed(f"{title} {reason}:\n{excerpt(_text(output))}")
    finally:
        _stop(process)
    return Result(process.returncode, _text(stdout), _text(stderr), _text(output))


def _stop(process: "subprocess.Popen[bytes]") -> None:
    """Sends SIGTERM first, because only `lab` itself can stop its children, which have process groups of their own."""
    with process:
        try:
            process.terminate()
            with suppress(subprocess.TimeoutExpired):
                process.wait(STOP_TIMEOUT)
        finally:
            process.kill()
            running.discard(process.pid)


def run(*command: str, timeout: float = 900, variables: Mapping[str, str] | None = None, progress: Progress | None = None) -> str:
    """Runs a program and returns its standard output."""
    environment = of_user()
    # These differ between tests and runs, and every variable is part of the cache key of a host step.
    for name in ("PYTEST_CURRENT_TEST", "PYTEST_XDIST_TESTRUNUID", "PYTEST_XDIST_WORKER", "PYTEST_XDIST_WORKER_COUNT"):
        environment.pop(name, None)
    # Each swarm is an instance of its own, and the variable would hide them from `lab ls`.
    environment.update(variables or {}, LAB_INSTANCE="")
    done = capture(command, shlex.join(command), timeout, environment, progress)
    if done.status != 0:
        # JSON only repeats the message.
        message = done.stderr if "--format=json" in command else done.output
        raise CommandFailed(f"{shlex.join(command)} ended with {done.status}:\n{with_pytest_options(excerpt(message))}")
    return done.stdout


def with_pytest_options(message: str) -> str:
    """Returns a message of `lab` with this plugin's name for the option that it suggests."""
    return re.sub(r"(?<= )--allow ", "--swarmlab-allow=", message)


def excerpt(output: str, length: int = 4000) -> str:
    """Returns the end of an output. The ellipsis lets `lab` recognize the rest of a secret that is cut."""
    return output if len(output) <= length else f"…{output[-length:]}"


def _text(data: bytearray) -> str:
    return data.decode(errors="replace").replace("\r\n", "\n").replace("\r", "\n")
