"""Reads and writes Tests/durations.json."""

import json
from collections.abc import Mapping, Sequence
from pathlib import Path

from .jobs import Test
from .table import Tier

FILE = "Tests/durations.json"


class Durations:
    """The times of tests that were seen to pass, by tier and name."""

    def __init__(self, root: Path) -> None:
        self.file = root / FILE
        self.seconds: dict[str, dict[str, float]] = json.loads(self.file.read_text())

    def measured(self, tier: Tier, name: str) -> float | None:
        return self.seconds.get(tier.name, {}).get(name)

    def expected(self, tier: Tier, name: str) -> float:
        """Takes a new test for an average one of its tier."""
        own = self.measured(tier, name)
        if own is not None:
            return own
        others = self.seconds.get(tier.name, {}).values()
        return sum(others) / len(others) if others and not tier.is_long(name) else tier.seconds

    def record(self, measured: Mapping[Test, float], existing: Sequence[Test]) -> None:
        """Saves times, and forgets the tests that the tiers of `existing` no longer have."""
        for test, seconds in measured.items():
            self.seconds.setdefault(test.tier.name, {})[test.name] = round(seconds) if seconds >= 1 else round(seconds, 2)
        for tier in {test.tier.name for test in existing} & self.seconds.keys():
            names = {test.name for test in existing if test.tier.name == tier}
            self.seconds[tier] = {name: seconds for name, seconds in self.seconds[tier].items() if name in names}
        self.file.write_text(json.dumps(self.seconds, indent=1, sort_keys=True, ensure_ascii=False) + "\n")
