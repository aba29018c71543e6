#!/usr/bin/env python3
"""Searches for differences between swarmd and Docker's Swarm mode. Run it with `make search NAME=parity`.

Each sequence of commands and API requests runs on a manager and a worker with swarmd, and on two with Docker. After each step, the search
compares exit status, output, objects, events, and the mounts, routes, DNS responses and neighbours that containers see. Two of five
sequences also disturb the swarm, and then repair it. While a manager is locked or has no quorum, only results and node states count.

A sequence ends early if an update is stuck, if tasks keep failing, if a command has changed only one swarm, or if the choice of nodes
decides which tasks end. The search does not see the choice of nodes, larger swarms, the first moment after a program's start, the server
of a task's `--dns` queries, or anything that needs plugins, IPv6 or SELinux. For standalone containers, it draws only what steps.py has.

A script, such as pitfalls.txt, has to use the search's names, because intended.toml knows no others: the services s1 to s3, the networks
n1 to n3, the containers ct1 to ct3, the secrets x1 to x3, the configs k1 to k3, and the stacks st and su.

Do not run the tier upgrade at the same time: both use one cache, so a node may pull the images of the former release.
`make search NAME=parity CONTROL=1` compares Docker with itself.

Exit status 1 if it finds one that is not in intended.toml, unless a second run shows that only Docker's side is unsteady.
"""

import argparse
import itertools
import random
import re
import sys
import time
from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from comparison import Comparison, Outcome, shown
from findings import Difference, Intended, ListError
from options import Options
from specification import Specification
from steps import Step, Typist, parsed
from swarm import Swarm, VirtualSwarm

#: A difference, and the number of steps that have led to it.
Finding = tuple[int, Difference]
#: The ID of a swarm's or an engine's object.
IDENTIFIER = re.compile(r"[0-9a-z]{25}|[0-9a-f]{12}")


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


def is_dockers_race(finding: Finding, other_run: list[Outcome], accepts: Callable[[Difference], bool]) -> bool:
    """Returns True if swarmd shows the same in another run, and Docker then agrees with it. Docker's gossip is late on a busy host."""
    count, difference = finding
    # No other run has a path with the same ID, so its absence there proves nothing.
    if count > len(other_run) or IDENTIFIER.search(difference.path):
        return False
    outcome = other_run[count - 1]
    ours, dockers = (shown(facts, difference.path) for facts in outcome.facts)
    was_observed = bool(outcome.observations) or any(difference.path in facts for facts in outcome.facts)
    remains = any(other.path == difference.path and not accepts(other) for other in outcome.differences)
    return was_observed and ours == difference.ours and dockers != difference.dockers and not remains


def confirmed(comparison: Comparison, steps: list[Step], first: list[Finding], known: set[str]) -> list[Finding]:
    """Runs a sequence again. Returns the findings of both runs, one of each kind, without Docker's races. It prints those."""
    first_run = comparison.outcomes
    second = list(comparison.run(steps, known))
    findings: dict[str, Finding] = {}
    for found, other_run in ((first, comparison.outcomes), (second, first_run)):
        for count, difference in found:
            if is_dockers_race((count, difference), other_run, comparison.accepts):
                print(f"Only Docker's side differs between two runs, after {steps[count - 1]}", difference, sep="\n")
            else:
                findings.setdefault(difference.kind, (count, difference))
    return sorted(findings.values(), key=lambda finding: finding[0])


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("seeds", type=int, nargs="*", help="sequences to run; without any, new ones until the time is over")
    parser.add_argument(
        "--specification", type=Path, required=True, metavar="FILE", help="of the API, from scripts/build/api-specification"
    )
    parser.add_argument("--script", type=Path, metavar="FILE", help="run the sequences of this file instead; each has to reach its end")
    parser.add_argument("--minutes", type=float, default=10)
    parser.add_argument("--length", type=int, default=16, help="steps of a sequence")
    parser.add_argument("--shrink", type=float, default=120, metavar="SECONDS", help="time for shortening a sequence")
    parser.add_argument("--control", action="store_true", help="compare Docker with itself: every finding is a defect of this search")
    parser.add_argument("--machines", action="store_true", help="use virtual machines, and compare published ports and virtual addresses")
    arguments = parser.parse_args()
    try:
        intended = Intended.load()
        written = parsed(arguments.script.read_text()) if arguments.script else {}
    except (ListError, OSError, ValueError) as error:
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
    drawn = ((f"seed {seed}", Typist(seed, options, specification).sequence(arguments.length)) for seed in seeds)
    known: set[str] = set()
    sequences = steps_run = unsteady = unfinished = 0
    for title, planned in written.items() if arguments.script else drawn:
        steps = [step.avoiding(intended.avoided) for step in planned]
        start = time.monotonic()
        seen = list(comparison.run(steps, known))
        taken = [outcome.step for outcome in comparison.outcomes]
        steps[: len(taken)] = taken
        sequences, steps_run = sequences + 1, steps_run + len(taken)
        print(f"{title}: {len(taken)} steps in {time.monotonic() - start:.0f} s, {len(seen)} new differences")
        if written and len(taken) < len(steps):
            unfinished += 1
            print(f"The sequence has ended early, after {taken[-1]}")
        findings = confirmed(comparison, steps, seen, known) if seen else []
        unsteady += any(finding not in findings for finding in seen)
        known |= {difference.kind for _, difference in findings}
        for count, group in itertools.groupby(findings, key=lambda finding: finding[0]):
            differences = [difference for _, difference in group]
            script = shrunk(comparison, steps[:count], differences[0], known, arguments.shrink)
            print("", *script, "", *differences, "", sep="\n")
        sys.stdout.flush()
    print(f"{sequences} sequences, {steps_run} steps, {len(known)} kinds of differences that are not intended")
    print(f"{unsteady} sequences in which only Docker's side differs between two runs")
    return 1 if known or unfinished else 0


if __name__ == "__main__":
    sys.exit(main())
