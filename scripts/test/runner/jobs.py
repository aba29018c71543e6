"""Groups tests into jobs."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from itertools import groupby

from .kinds import Kind
from .table import Tier


@dataclass(frozen=True)
class Test:
    tier: Tier
    kind: Kind
    name: str
    #: The expected time.
    seconds: float

    @property
    def is_fixed(self) -> bool:
        return self.tier.always_runs(self.name)

    @property
    def is_long(self) -> bool:
        return self.tier.is_long(self.name)


@dataclass(frozen=True)
class Job:
    """Tests of one tier that run in one process and environment."""

    tests: tuple[Test, ...]

    @property
    def tier(self) -> Tier:
        return self.tests[0].tier

    @property
    def seconds(self) -> float:
        return sum(test.seconds for test in self.tests)


def jobs_of(tests: Iterable[Test], seconds: float) -> Iterator[Job]:
    """Keeps neighbours together for up to `seconds`, so that they share their environment, templates and fixtures."""
    for (tier, kind), group in groupby(tests, key=lambda test: (test.tier, test.kind)):
        job: list[Test] = []
        for test in group:
            is_full = not tier.parallel and sum(other.seconds for other in job) + test.seconds > seconds
            if job and (is_full or not kind.shares_process):
                yield Job(tuple(job))
                job = []
            job.append(test)
        yield Job(tuple(job))
