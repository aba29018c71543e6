"""A running task of a service."""

import shlex

from .commands import Result
from .machine import Machine
from .shell import Shell

STRICT = "set -e; (set -o pipefail) 2>/dev/null && set -o pipefail; "
"""Not every `sh` has pipefail."""
MARK = "swarmlab: the shell runs\n"


class Task(Shell):
    """A task's container. Its image needs `sh`."""

    def __init__(self, name: str, machine: Machine, container: str, *, strict: bool) -> None:
        super().__init__(name, strict=strict)
        self.machine = machine
        self.container = container
        self._has_shell = False

    def __repr__(self) -> str:
        return f"<task {self.name} on {self.machine.name}>"

    def _run(self, command: str, timeout: float, *, strict: bool) -> Result:
        script = f"printf {shlex.quote(MARK)}\n{STRICT if strict else ''}{command}"
        result = self.machine._run(shlex.join(["docker", "exec", self.container, "sh", "-c", script]), timeout, strict=strict)
        self._has_shell = MARK in result.stdout
        return Result(result.status, *(text.replace(MARK, "", 1) for text in (result.stdout, result.stderr, result.output)))

    def _is_lost(self, result: Result) -> bool:
        return not self._has_shell
