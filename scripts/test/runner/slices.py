"""Groups tests into jobs, and jobs into slices of about equal time."""

import json
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from itertools import groupby
from pathlib import Path

from .kinds import Kind
from .table import Tier

#: The load that keeps two processors busy.
FULL_LOAD = 3
#: The time in seconds after which a job gets no more tests. Longer jobs share more, and shorter ones fill slices more evenly.
JOB_SECONDS = 400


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

    @property
    def cost(self) -> float:
        """The time for which it takes two processors."""
        return self.seconds * (1 if self.tier.alone else self.tier.load / FULL_LOAD)


class Durations:
    """The times of tests that were seen to pass, by tier and name."""

    def __init__(self, file: Path) -> None:
        self.file = file
        self.seconds: dict[str, dict[str, int]] = json.loads(file.read_text())

    def expected(self, tier: Tier, name: str) -> float:
        return self.seconds.get(tier.name, {}).get(name, tier.seconds)

    def record(self, measured: Mapping[Test, float], existing: Sequence[Test]) -> None:
        """Saves times, and forgets the tests that the tiers of `existing` no longer have."""
        for test, seconds in measured.items():
            if test.tier.always is not True:
                self.seconds.setdefault(test.tier.name, {})[test.name] = max(1, round(seconds))
        for tier in {test.tier.name for test in existing} & self.seconds.keys():
            names = {test.name for test in existing if test.tier.name == tier}
            self.seconds[tier] = {name: seconds for name, seconds in self.seconds[tier].items() if name in names}
        self.file.write_text(json.dumps(self.seconds, indent=1, sort_keys=True, ensure_ascii=False) + "\n")


def jobs_of(tests: Iterable[Test]) -> Iterator[Job]:
    """Keeps neighbours together, so that they share their environment, templates and fixtures."""
    for (tier, kind), group in groupby(tests, key=lambda test: (test.tier, test.kind)):
        job: list[Test] = []
        for test in group:
            is_full = tier.always is not True and sum(other.seconds for other in job) + test.seconds > JOB_SECONDS
            if job and (is_full or not kind.shares_process):
                yield Job(tuple(job))
                job = []
            job.append(test)
        yield Job(tuple(job))


def slices_of(tests: Sequence[Test], count: int) -> dict[Test, int]:
    """Returns the number of each test's slice, from 1. The longest job goes to the shortest slice."""
    costs = [0.0] * count
    place: dict[Test, int] = {}
    for job in sorted(jobs_of(tests), key=lambda job: -job.cost):
        shortest = costs.index(min(costs))
        costs[shortest] += job.cost
        place.update(dict.fromkeys(job.tests, shortest + 1))
    return place
