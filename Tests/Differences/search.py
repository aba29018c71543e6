#!/usr/bin/env python3
"""Searches for differences between swarmd and Docker's Swarm mode. Run it with `make differences`.

Exit status 1 if it finds one that is not in intended.toml.
"""

import argparse
import itertools
import random
import sys
import time
from collections.abc import Iterable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from comparison import Comparison
from findings import Difference, Intended, ListError
from options import Options
from specification import Specification
from steps import Step, Typist
from swarm import Swarm, VirtualSwarm

#: A difference, and the number of steps that have led to it.
Finding = tuple[int, Difference]


def simpler(steps: list[Step], difference: Difference) -> Iterator[list[Step]]:
    """Yields shorter sequences, those that save most first. The last step stays."""
    names = steps[-1].names | Step("", difference.path).names
    yield steps[-1:]
    yield [step for step in steps[:-1] if step.names & names] + steps[-1:]
    for index in reversed(range(len(steps) - 1)):
        yield steps[:index] + steps[index + 1 :]
    for index, step in enumerate(steps):
        for option in step.options:
            yield [*steps[:index], step.without(option), *steps[index + 1 :]]


def shrunk(comparison: Comparison, steps: list[Step], difference: Difference, known: set[str], seconds: float) -> list[Step]:
    """Returns the shortest sequence with the same kind of difference that it finds in the time."""
    end = time.monotonic() + seconds
    tried = [steps]
    while time.monotonic() < end:
        candidate = next((other for other in simpler(steps, difference) if other not in tried), None)
        if candidate is None:
            break
        tried.append(candidate)
        found = comparison.run(candidate, known - {difference.kind})
        if count := next((count for count, other in found if other.kind == difference.kind), 0):
            steps = [outcome.step for outcome in comparison.outcomes[:count]]
            tried.append(steps)
    return steps


def repeated(comparison: Comparison, steps: list[Step], findings: list[Finding], known: set[str]) -> list[Finding]:
    """Returns the findings that a second run has, too. Docker's gossip and the order of events differ from run to run."""
    again = {difference.kind for _, difference in comparison.run(steps[: findings[-1][0]], known)} if findings else set()
    return [(count, difference) for count, difference in findings if difference.kind in again]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("seeds", type=int, nargs="*", help="sequences to run; without any, new ones until the time is over")
    parser.add_argument(
        "--specification", type=Path, required=True, metavar="FILE", help="of the API, from scripts/build/api-specification"
    )
    parser.add_argument("--minutes", type=float, default=10)
    parser.add_argument("--length", type=int, default=16, help="steps of a sequence")
    parser.add_argument("--shrink", type=float, default=120, metavar="SECONDS", help="time for shortening a sequence")
    parser.add_argument("--control", action="store_true", help="compare Docker with itself: every finding is a defect of this search")
    parser.add_argument("--machines", action="store_true", help="use virtual machines, and compare published ports and virtual addresses")
    arguments = parser.parse_args()
    try:
        intended = Intended.load()
    except ListError as error:
        raise SystemExit(f"differences: {error}") from error
    kind = VirtualSwarm if arguments.machines else Swarm
    with ThreadPoolExecutor(2) as threads:
        ours, dockers = threads.map(lambda first: kind(first, uses_engine=first == 3 or arguments.control), (1, 3))
    comparison = Comparison(ours, dockers, lambda difference: not arguments.control and intended.accepts(difference))
    options = Options(lambda command: dockers.require("manager", f"docker {command} --help"))
    specification = Specification(arguments.specification)

    end = time.monotonic() + 60 * arguments.minutes
    new = itertools.takewhile(lambda _: time.monotonic() < end, itertools.count(random.randrange(10**6)))
    seeds: Iterable[int] = arguments.seeds or new
    known: set[str] = set()
    sequences = steps_run = unsteady = 0
    for seed in seeds:
        drawn = Typist(seed, options, specification).sequence(arguments.length)
        steps = [step.avoiding(intended.avoided) for step in drawn]
        start = time.monotonic()
        seen = list(comparison.run(steps, known))
        taken = [outcome.step for outcome in comparison.outcomes]
        steps[: len(taken)] = taken
        sequences, steps_run = sequences + 1, steps_run + len(taken)
        print(f"seed {seed}: {len(taken)} steps in {time.monotonic() - start:.0f} s, {len(seen)} new differences")
        findings = repeated(comparison, steps, seen, known)
        for count, group in itertools.groupby((once for once in seen if once not in findings), key=lambda finding: finding[0]):
            print(f"Not again in a second run, after {steps[count - 1]}", *(difference for _, difference in group), sep="\n")
        unsteady += len(findings) < len(seen)
        known |= {difference.kind for _, difference in findings}
        for count, group in itertools.groupby(findings, key=lambda finding: finding[0]):
            differences = [difference for _, difference in group]
            script = shrunk(comparison, steps[:count], differences[0], known, arguments.shrink)
            print("", *script, "", *differences, "", sep="\n")
        sys.stdout.flush()
    print(f"{sequences} sequences, {steps_run} steps, {len(known)} kinds of differences that are not intended")
    print(f"{unsteady} sequences with a difference in only one of two runs")
    return 1 if known else 0


if __name__ == "__main__":
    sys.exit(main())
