"""Commands in a machine or in a container, and what they are expected to do."""

import time
from abc import ABC, abstractmethod
from collections.abc import Callable

from .commands import CommandFailed, Result, excerpt

TIMEOUT = 60.0
NOT_FOUND = 127
"""The exit status of a shell that lacks a program."""

# A failure points at the line of the test.
__tracebackhide__ = True


class Shell(ABC):
    """A place that runs commands.

    A strict command stops at its first failure, also in a pipeline. The parameter `strict` is by default that of the lab file.
    """

    def __init__(self, name: str, *, strict: bool) -> None:
        self.name = name
        self._strict = strict

    @abstractmethod
    def _run(self, command: str, timeout: float, *, strict: bool) -> Result: ...

    @abstractmethod
    def _is_lost(self, result: Result) -> bool:
        """True if a command has failed because it never reached this place."""

    def _is_strict(self, strict: bool | None) -> bool:
        return self._strict if strict is None else strict

    def execute(self, command: str, timeout: float = TIMEOUT, *, strict: bool | None = None) -> tuple[int, str]:
        """Runs a command in a shell, and returns its exit status and standard output. Without a connection, the status is 255."""
        result = self._run(command, timeout, strict=self._is_strict(strict))
        return result.status, result.stdout

    def succeed(self, command: str, timeout: float = TIMEOUT, *, strict: bool | None = None) -> str:
        result = self._run(command, timeout, strict=self._is_strict(strict))
        if result.status != 0:
            raise CommandFailed(f"{self.name}: `{command}` ended with {result.status}:\n{excerpt(result.output)}")
        return result.stdout

    def fail(self, command: str, timeout: float = TIMEOUT, *, strict: bool | None = None) -> str:
        """Returns both kinds of output: the reason is usually on standard error."""
        result = self._run(command, timeout, strict=self._is_strict(strict))
        if result.status == 0:
            raise CommandFailed(f"{self.name}: `{command}` succeeded:\n{excerpt(result.output)}")
        if self._is_lost(result):
            raise CommandFailed(f"{self.name} does not answer, so `{command}` has no result:\n{excerpt(result.output)}")
        if result.status == NOT_FOUND or ": command not found" in result.output:
            raise CommandFailed(f"{self.name}: `{command}` needs a program that was not found:\n{excerpt(result.output)}")
        return result.output

    def wait_until_succeeds(self, command: str, timeout: float = TIMEOUT, *, strict: bool | None = None) -> str:
        return _repeat(lambda limit: self.succeed(command, limit, strict=strict), timeout)

    def wait_until_fails(self, command: str, timeout: float = TIMEOUT, *, strict: bool | None = None) -> str:
        return _repeat(lambda limit: self.fail(command, limit, strict=strict), timeout)


def _repeat(attempt: Callable[[float], str], timeout: float) -> str:
    end = time.monotonic() + timeout
    while True:
        try:
            # The last attempt needs time, too, because its output explains the failure.
            return attempt(max(10, round(end - time.monotonic())))
        except CommandFailed as error:
            if time.monotonic() > end:
                raise CommandFailed(f"still after {timeout:g} s: {error}") from None
        time.sleep(0.25)
