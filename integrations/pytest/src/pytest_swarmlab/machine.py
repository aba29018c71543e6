"""A machine of a swarm under test."""

import shlex
import subprocess
import time
from collections.abc import Callable
from pathlib import Path
from typing import TYPE_CHECKING

from .commands import CommandFailed, run

if TYPE_CHECKING:
    from .swarm import Swarm

TIMEOUT = 60.0
SSH_ERROR = 255
"""The exit status of ssh without a connection."""

# A failure points at the line of the test.
__tracebackhide__ = True


class Machine:
    """A machine of the swarm."""

    def __init__(self, swarm: "Swarm", name: str) -> None:
        self.name = name
        self._swarm = swarm

    def __repr__(self) -> str:
        return f"<machine {self.name}>"

    @property
    def ip(self) -> str:
        return self._swarm.address(self.name)

    def execute(self, command: str, timeout: float = TIMEOUT) -> tuple[int, str]:
        """Runs a command in a shell, and returns its exit status and output. Without a connection, the status is 255."""
        try:
            done = subprocess.run(
                ["ssh", *self._swarm.ssh_options, self.name, command],
                stdin=subprocess.DEVNULL,
                stdout=subprocess.PIPE,
                stderr=subprocess.STDOUT,
                errors="replace",
                timeout=timeout,
                check=False,
            )
        except subprocess.TimeoutExpired as error:
            output = (error.output or b"").decode(errors="replace")
            raise CommandFailed(f"{self.name}: `{command}` did not end within {timeout:g} s:\n{output[-4000:]}") from None
        return done.returncode, done.stdout

    def succeed(self, command: str, timeout: float = TIMEOUT) -> str:
        status, output = self.execute(command, timeout)
        if status != 0:
            raise CommandFailed(f"{self.name}: `{command}` ended with {status}:\n{output[-4000:]}")
        return output

    def fail(self, command: str, timeout: float = TIMEOUT) -> str:
        status, output = self.execute(command, timeout)
        if status == 0:
            raise CommandFailed(f"{self.name}: `{command}` succeeded:\n{output[-4000:]}")
        if status == SSH_ERROR and not self._swarm.is_connected(self.name):
            raise CommandFailed(f"{self.name} does not answer, so `{command}` has no result:\n{output[-4000:]}")
        return output

    def wait_until_succeeds(self, command: str, timeout: float = TIMEOUT) -> str:
        return self._repeat(self.succeed, command, timeout)

    def wait_until_fails(self, command: str, timeout: float = TIMEOUT) -> str:
        return self._repeat(self.fail, command, timeout)

    def _repeat(self, attempt: Callable[[str, float], str], command: str, timeout: float) -> str:
        end = time.monotonic() + timeout
        while True:
            try:
                # The last attempt needs time, too, because its output explains the failure.
                return attempt(command, max(10, round(end - time.monotonic())))
            except CommandFailed as error:
                if time.monotonic() > end:
                    raise CommandFailed(f"still after {timeout:g} s: {error}") from None
            time.sleep(0.25)

    def wait_for_unit(self, name: str, timeout: float = TIMEOUT) -> None:
        self.wait_until_succeeds(f"sudo systemctl is-active --quiet {shlex.quote(name)}", timeout)

    def wait_for_open_port(self, port: int, timeout: float = TIMEOUT) -> None:
        self.wait_until_succeeds(f"bash -c '</dev/tcp/127.0.0.1/{port}'", timeout)

    def wait_for_closed_port(self, port: int, timeout: float = TIMEOUT) -> None:
        self.wait_until_fails(f"bash -c '</dev/tcp/127.0.0.1/{port}'", timeout)

    def wait_for_file(self, path: str, timeout: float = TIMEOUT) -> None:
        self.wait_until_succeeds(f"test -e {shlex.quote(path)}", timeout)

    def copy_from_host(self, source: str | Path, target: str) -> None:
        run("scp", "-r", *self._swarm.ssh_options, str(source), f"{self.name}:{target}")

    def copy_from_machine(self, source: str, target: str | Path) -> None:
        run("scp", "-r", *self._swarm.ssh_options, f"{self.name}:{source}", str(target))

    def kill(self, process: str | None = None) -> None:
        """Cuts the power, or kills a process: the name of a systemd unit or of a program."""
        self._swarm.lab("fault", "kill", self.name, *(["--process", process] if process else []))
        if not process:
            self._swarm.disconnect(self.name)

    def stop(self) -> None:
        """Shuts the machine down."""
        self._swarm.lab("fault", "stop", self.name)
        self._swarm.disconnect(self.name)

    def start(self) -> None:
        """Starts the machine, and waits for its engine."""
        self._swarm.lab("fault", "start", self.name)
