"""Programs that the plugin runs on this computer."""

import os
import selectors
import shlex
import subprocess
import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from .environment import of_user

MAX_OUTPUT = 32 << 20
"""Bytes that a command may print."""


class CommandFailed(AssertionError):
    """A command ended with the wrong status, or not in time."""


@dataclass(frozen=True)
class Result:
    status: int
    stdout: str
    #: Standard output and standard error, in order of arrival.
    output: str


def capture(command: Sequence[str], title: str, timeout: float, environment: Mapping[str, str] | None = None) -> Result:
    """Runs a program. Stops it if it takes too long or prints too much, with an error that begins with `title`."""
    stdout, output, end = bytearray(), bytearray(), time.monotonic() + timeout
    pipe = subprocess.PIPE
    process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=pipe, stderr=pipe, env=environment)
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
                    stdout += piece if key.fileobj is process.stdout else b""
                if len(output) > MAX_OUTPUT or time.monotonic() > end:
                    reason = (
                        f"printed more than {MAX_OUTPUT >> 20} MiB" if len(output) > MAX_OUTPUT else f"did not end within {timeout:g} s"
                    )
                    raise CommandFailed(f"{title} {reason}:\n{excerpt(_text(output))}")
    finally:
        with process:
            process.kill()
    return Result(process.returncode, _text(stdout), _text(output))


def run(*command: str, timeout: float = 900, variables: Mapping[str, str] | None = None) -> str:
    """Runs a program and returns its standard output."""
    environment = of_user()
    # These differ between tests and runs, and every variable is part of the cache key of a host step.
    for name in ("PYTEST_CURRENT_TEST", "PYTEST_XDIST_TESTRUNUID", "PYTEST_XDIST_WORKER", "PYTEST_XDIST_WORKER_COUNT"):
        environment.pop(name, None)
    # Each swarm is an instance of its own, and the variable would hide them from `lab ls`.
    environment.update(variables or {}, LAB_INSTANCE="")
    done = capture(command, shlex.join(command), timeout, environment)
    if done.status != 0:
        raise CommandFailed(f"{shlex.join(command)} ended with {done.status}:\n{excerpt(done.output)}")
    return done.stdout


def excerpt(output: str, length: int = 4000) -> str:
    """Returns the end of an output. The ellipsis lets `lab` recognize the rest of a secret that is cut."""
    return output if len(output) <= length else f"…{output[-length:]}"


def _text(data: bytearray) -> str:
    return data.decode(errors="replace").replace("\r\n", "\n").replace("\r", "\n")
