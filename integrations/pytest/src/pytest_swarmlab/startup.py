"""How a swarm is started, and where its machines have come from."""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Literal

from .commands import Progress


@dataclass(frozen=True)
class Startup:
    #: The options of `lab up`.
    options: Sequence[str] = ()
    runs_steps: bool = False
    ignores_cache: bool = False
    progress: Progress | None = None


@dataclass(frozen=True)
class Origin:
    """The result of `lab up`."""

    kind: Literal["new", "cache", "running"]
    #: In seconds.
    age: int
    setup_steps: int

    def __str__(self) -> str:
        if self.kind == "new":
            return "cluster built from scratch"
        if self.kind == "running":
            return f"cluster already running, started {_age(self.age)} ago; it keeps the changes of earlier tests"
        steps = f", then ran {_counted(self.setup_steps, 'set-up step')}" if self.setup_steps else ""
        return f"cluster resumed from the cache, built {_age(self.age)} ago{steps}; --swarmlab-rebuild builds it again"


def _age(seconds: int) -> str:
    for unit, length in (("day", 86400), ("hour", 3600), ("minute", 60)):
        if seconds >= 2 * length:
            return _counted(seconds // length, unit)
    return _counted(seconds, "second")


def _counted(count: int, noun: str) -> str:
    return f"{count} {noun}" if count == 1 else f"{count} {noun}s"
