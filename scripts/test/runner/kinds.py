"""Lists, starts and judges the three kinds of tests: Swift Testing, pytest and shell commands."""

import json
import os
import re
import shlex
import subprocess
import tempfile
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path
from typing import Any, Protocol

from .table import Table, Tier, UsageError


@dataclass(frozen=True)
class Outcome:
    passed: bool
    seconds: float


class Kind(Protocol):
    #: True if one process runs several tests.
    shares_process: bool

    def tests(self, tier: Tier) -> list[str]:
        """Returns the names of a tier's tests of this kind."""

    def command(self, tier: Tier, tests: Sequence[str], work: Path) -> list[str]:
        """Returns the command that runs tests. It may keep files in the folder `work`."""

    def outcomes(self, tests: Sequence[str], work: Path, process: Outcome) -> dict[str, Outcome]:
        """Returns the outcomes of the tests that ran to their end. A skipped test has not passed."""


def records(file: Path) -> Iterator[Any]:
    """Yields the JSON value of each line. A crashed program may leave half a line, or no file."""
    for line in file.read_text(errors="replace").split("\n") if file.exists() else ():
        try:
            yield json.loads(line)
        except json.JSONDecodeError:
            continue


def output_of(command: Sequence[str], root: Path) -> str:
    done = subprocess.run(command, cwd=root, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise UsageError(f"cannot list the tests: {shlex.join(command)} failed:\n{done.stdout}{done.stderr}")
    return done.stdout


class Swift:
    """Tests in the bundle. Their names have the form Module.Suite/function()."""

    shares_process = True

    def __init__(self, root: Path, table: Table, bundle: Path) -> None:
        self.root = root
        self.table = table
        self.program = [str(bundle), "--testing-library", "swift-testing"]

    @cached_property
    def owners(self) -> dict[str, Tier]:
        return {name: self.table.owner(name) for name in output_of([*self.program, "--list-tests"], self.root).splitlines()}

    def tests(self, tier: Tier) -> list[str]:
        return [] if tier.swift is None else [name for name, owner in self.owners.items() if owner is tier]

    def command(self, tier: Tier, tests: Sequence[str], work: Path) -> list[str]:
        filters = [
            word for prefix in self.prefixes(tests) for word in ("--filter", "^" + re.sub(r"[\\.+*?()\[\]{}|^$]", r"\\\g<0>", prefix))
        ]
        events = ["--event-stream-version", "0", "--event-stream-output-path", str(work / "events")]
        return [*shlex.split(tier.within), *self.program, "--quiet" if tier.parallel else "--no-parallel", *events, *filters]

    def prefixes(self, tests: Sequence[str]) -> list[str]:
        """Returns few beginnings of IDs that match exactly these tests, because each filter is tried on every test."""

        def beginnings(test: str) -> tuple[str, ...]:
            return test.partition(".")[0] + ".", test.partition("/")[0] + "/", test + "/"

        existing = Counter(prefix for test in self.owners for prefix in beginnings(test))
        chosen = Counter(prefix for test in tests for prefix in beginnings(test))
        return sorted({next(prefix for prefix in beginnings(test) if chosen[prefix] == existing[prefix]) for test in tests})

    def outcomes(self, tests: Sequence[str], work: Path, process: Outcome) -> dict[str, Outcome]:
        started: dict[str, float] = {}
        seconds: dict[str, float] = {}
        failed: set[str] = set()
        for event in (record["payload"] for record in records(work / "events") if record.get("kind") == "event"):
            # A function's ID ends with its place in the sources.
            name = re.sub(r"/[^/]+\.swift:\d+:\d+$", "", event.get("testID", ""))
            if event["kind"] == "testStarted":
                started[name] = event["instant"]["absolute"]
            elif event["kind"] == "testEnded":
                seconds[name] = event["instant"]["absolute"] - started.get(name, event["instant"]["absolute"])
            elif event["kind"] == "issueRecorded" and event["issue"].get("isFailure", not event["issue"].get("isKnown")):
                failed.add(name)
        return {test: Outcome(not {test, test.partition("/")[0]} & failed, seconds[test]) for test in tests if test in seconds}


class Pytest:
    """Python tests, named by their node IDs. The plugin harness.choice chooses them and reports their outcomes."""

    shares_process = True

    def __init__(self, root: Path, programs: Path) -> None:
        self.root = root
        self.programs = programs

    @cached_property
    def program(self) -> list[str]:
        tools = output_of(["scripts/build/python-tools"], self.root).strip()
        # sudo would remove PYTHONPATH from the environment.
        environment = ["env", "MACHINE_LIGHT=1", f"PYTHONPATH={self.root}/Tests/Support:{self.root}/integrations/pytest/src"]
        return [*environment, f"{tools}/pytest", "-p", "no:cacheprovider", "-p", "harness.choice", f"--rootdir={self.root}", "--tb=short"]

    def tests(self, tier: Tier) -> list[str]:
        if not tier.pytest:
            return []
        with tempfile.TemporaryDirectory() as work:
            names = Path(work, "names")
            # Listing the lessons needs lab.
            path = f"PATH={self.programs}:{os.environ['PATH']}"
            output_of(["env", path, *self.program, "--collect-only", f"--write-names={names}", *tier.arguments, *tier.pytest], self.root)
            return [str(name) for name in records(names)]

    def command(self, tier: Tier, tests: Sequence[str], work: Path) -> list[str]:
        (work / "names").write_text("".join(json.dumps(test) + "\n" for test in tests))
        options = ["-v", "--no-header", f"--read-names={work / 'names'}", f"--write-outcomes={work / 'outcomes'}"]
        return [*shlex.split(tier.within), *self.program, *options, *tier.arguments, *tier.pytest]

    def outcomes(self, tests: Sequence[str], work: Path, process: Outcome) -> dict[str, Outcome]:
        return {record["name"]: Outcome(record["passed"], record["seconds"]) for record in records(work / "outcomes")}


class Commands:
    """Shell commands, each of which is one test."""

    shares_process = False

    def tests(self, tier: Tier) -> list[str]:
        return list(tier.commands)

    def command(self, tier: Tier, tests: Sequence[str], work: Path) -> list[str]:
        return ["bash", "-c", tier.commands[tests[0]]]

    def outcomes(self, tests: Sequence[str], work: Path, process: Outcome) -> dict[str, Outcome]:
        return {tests[0]: process}
