"""Reads Tests/tiers.toml."""

import re
import tomllib
from collections.abc import Iterable
from dataclasses import dataclass, field
from pathlib import Path

#: More marks would make a habit of repeating tests.
MOST_UNSTABLE = 5


class UsageError(Exception):
    """A mistake in the table or on the command line."""


@dataclass(frozen=True, eq=False)
class Tier:
    """A group of tests with one environment. The table explains the fields."""

    name: str
    about: str
    swift: str | None = None
    parallel: bool = False
    pytest: list[str] = field(default_factory=list)
    arguments: list[str] = field(default_factory=list)
    commands: dict[str, str] = field(default_factory=dict)
    within: str = ""
    needs: str = ""
    root: bool = True
    load: int = 1
    alone: bool = False
    seconds: int = 60
    always: bool | list[str] = False
    long: bool | list[str] = False
    unstable: dict[str, str] = field(default_factory=dict)

    def always_runs(self, test: str) -> bool:
        return chooses(self.always, test)

    def is_long(self, test: str) -> bool:
        return chooses(self.long, test)


def chooses(choice: bool | list[str], test: str) -> bool:
    return choice if isinstance(choice, bool) else any(re.search(pattern, test) for pattern in choice)


@dataclass(frozen=True)
class Table:
    tiers: dict[str, Tier]

    @classmethod
    def read(cls, root: Path) -> "Table":
        document = tomllib.loads((root / "Tests/tiers.toml").read_text())
        tiers = {}
        taken: set[Path] = set()
        for name, keys in document["tiers"].items():
            if pattern := keys.pop("each", None):
                is_search, wanted = keys.get("long") is True, re.compile(keys.pop("containing", ""), re.MULTILINE)
                found = [file for file in sorted(root.glob(pattern)) if is_search or file not in taken]
                files = {file.stem: file for file in found if wanted.search(file.read_text())}
                only, command = keys.pop("only", files), keys.pop("command")
                without = keys.pop("without", [])
                if missing := {*only, *without} - files.keys():
                    raise UsageError(f"Tests/tiers.toml: the tier {name} has no file {', '.join(sorted(missing))}: correct the name")
                keys["commands"] = {stem: command.replace("{}", stem) for stem in only if stem not in without}
                taken.update(files[stem] for stem in keys["commands"] if not is_search)
            try:
                tiers[name] = Tier(name, **keys)
            except TypeError as error:
                raise UsageError(f"Tests/tiers.toml: the tier {name} has a wrong key: {error}") from error
        table = cls(tiers)
        table.check()
        return table

    def check(self) -> None:
        for tier in self.tiers.values():
            if tier.always and tier.needs:
                raise UsageError(f"Tests/tiers.toml: the tier {tier.name} needs {tier.needs}, so `make test` cannot always run it")
            if tier.unstable and tier.always is True:
                raise UsageError(f"Tests/tiers.toml: tests of the tier {tier.name} are never repeated: find the cause of the failure")
            if not all(reason.strip() for reason in tier.unstable.values()):
                raise UsageError(f"Tests/tiers.toml: an unstable test of the tier {tier.name} has no reason: add it")
        if sum(len(tier.unstable) for tier in self.tiers.values()) > MOST_UNSTABLE:
            raise UsageError(f"Tests/tiers.toml: more than {MOST_UNSTABLE} tests are marked as unstable: find the cause of one")

    def named(self, names: Iterable[str]) -> list[Tier]:
        """Returns tiers in the table's order."""
        wanted = set(names)
        if unknown := wanted - self.tiers.keys():
            tiers = "".join(f"\n  {tier.name:17}{tier.about}" for tier in self.tiers.values())
            raise UsageError(f"there is no tier {', '.join(sorted(unknown))}. These are the tiers:{tiers}")
        return [tier for tier in self.tiers.values() if tier.name in wanted]

    def owner(self, swift_test: str) -> Tier:
        """Returns the first tier that matches a Swift test."""
        for tier in self.tiers.values():
            if tier.swift is not None and re.search(tier.swift, swift_test):
                return tier
        raise UsageError(f"Tests/tiers.toml: no tier has the test {swift_test}: add it to one")
