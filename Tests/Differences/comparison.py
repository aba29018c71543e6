"""Runs steps on two swarms, and finds the differences that are not on the list of intended ones."""

import json
import re
import time
import tomllib
from collections import Counter
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path
from typing import TypeVar

from observation import Facts, Observation
from steps import NAMES, WITH_LOCAL_NETWORK, Step
from swarm import Result, Swarm, UnavailableError

Answer = TypeVar("Answer")
HERE = Path(__file__).resolve().parent
DOCUMENT = HERE.parent.parent / "docs/swarmd/differences.md"
# The seconds for which a difference has to last. Docker restarts a task after five.
PATIENCE = 7
# The seconds after which swarms are compared although they are not quiet.
LIMIT = 40
# The same while tasks wait for their predecessors. In each slot, Docker may wait a minute for one that has never started.
WAITING_LIMIT = 200


@dataclass(frozen=True)
class Difference:
    path: str
    ours: str
    dockers: str

    @property
    def kind(self) -> str:
        """The same for differences between other objects."""
        return NAMES.sub(lambda name: name[0][0] + "*", self.path)

    @property
    def parts_swarms(self) -> bool:
        """True if a command has had an effect on one swarm only, after which they have no reason to be alike."""
        ours, dockers = ((text.startswith("0"), text.rpartition(" leaves ")[2]) for text in (self.ours, self.dockers))
        return self.path.startswith("command") and ours != dockers

    @property
    def depends_on_tasks(self) -> bool:
        return not re.match(r"(command|node|secret|config|swarm) |service \S+ (Previous)?Spec\.", self.path)

    def __str__(self) -> str:
        return f"{self.path}\n  swarmd: {self.ours}\n  Docker: {self.dockers}"


def intended(key: str = "matches") -> list[re.Pattern[str]]:
    """Returns the patterns that intended.toml has under a key. Each of its entries has to quote differences.md."""
    document = DOCUMENT.read_text()
    entries = tomllib.loads(HERE.joinpath("intended.toml").read_text())["difference"]
    for entry in entries:
        if entry["says"] not in document:
            raise SystemExit(f'differences: intended.toml quotes "{entry["says"]}", which is not in {DOCUMENT}')
    return [re.compile(pattern, re.DOTALL) for entry in entries for pattern in entry.get(key, [])]


class Comparison:
    def __init__(self, ours: Swarm, dockers: Swarm, accepted: list[re.Pattern[str]]) -> None:
        self.steps_run = 0
        self._swarms = (ours, dockers)
        self._accepted = accepted

    def run(self, steps: list[Step], known: set[str]) -> Iterator[tuple[int, Difference]]:
        """Yields each new kind of difference, with the number of steps that led to it.

        Kinds in `known` are not reported, and the sequence goes on without waiting for them to end.
        """
        known = set(known)
        self._both(Swarm.reset)
        before: tuple[Observation, ...] = ()
        forgotten: set[str] = set()
        for count, step in enumerate(steps, 1):
            self.steps_run += 1
            since = time.time()
            results = self._run(step)
            after, differences = self._settle(step, results, before, since, known)
            tasks_differ = False
            if before and after:
                forgotten = forgotten_tasks(before[1], after[1], forgotten)
                misses_nodes = bool(forgotten) and before[1].nodes != after[1].nodes
                has_fault = misses_nodes or misses_ports(before[1], after[1]) or replaces_needlessly(before[1], after[1])
                tasks_differ = has_fault or shows_choice_of_nodes(before, after)
            for difference in differences:
                if self._is_new(difference, known) and not (tasks_differ and difference.depends_on_tasks):
                    known.add(difference.kind)
                    yield count, difference
            if tasks_differ or not after or (any(difference.parts_swarms for difference in differences) and not self._reunite(step)):
                return
            # After an update that is stuck, chance decides what the next step finds.
            if not all(observation.is_quiet for observation in after):
                return
            before = after

    def _reunite(self, step: Step) -> bool:
        """Removes the container of a step that has parted the swarms, so that the sequence can go on. Returns False for other steps."""
        if not (containers := [name for name in step.names if name.startswith("c")]):
            return False
        self._run(Step(step.role, "docker rm -f", (), " ".join(containers)))
        return True

    def _run(self, step: Step) -> tuple[Result, ...]:
        def run(swarm: Swarm) -> Result:
            result = swarm.run(step.role, step.line)
            # Either swarm may have changed the object between the client's two requests.
            return swarm.run(step.role, step.line) if "update out of sequence" in result.output else result

        return self._both(run)

    def _settle(
        self, step: Step, results: tuple[Result, ...], before: tuple[Observation, ...], since: float, known: set[str]
    ) -> tuple[tuple[Observation, ...], list[Difference]]:
        """Waits until both swarms are quiet and alike, or have been different for long enough."""
        start = changed = time.monotonic()
        patience = PATIENCE * self._swarms[0].slowness
        limit: float = LIMIT * self._swarms[0].slowness
        last: list[Facts] = []
        while True:
            time.sleep(0.25)
            now = time.monotonic()
            try:
                seen = self._both(lambda swarm: Observation(swarm, since))
                failures = [observation.failures(before[side].tasks if before else ()) for side, observation in enumerate(seen)]
                if all(failures) or (any(failures) and now > start + limit):
                    # Such swarms never become quiet, and only the errors do not depend on the instant.
                    return (), compare(*failures)
                if any(failures):
                    continue
                if any(observation.has_waiting_tasks for observation in seen):
                    limit = max(limit, min(now - start + 2 * patience, WAITING_LIMIT))
                facts = [dict(observation.facts) for observation in seen]
                if facts != last or not all(observation.is_quiet for observation in seen):
                    last, changed = facts, now
                    if now < start + limit:
                        continue
                with ThreadPoolExecutor(2) as threads:
                    list(threads.map(Observation.probe, seen))
            except UnavailableError as error:
                if now > start + limit:
                    return (), [Difference("a swarm does not answer", str(error), "")]
                continue
            for side, observation in enumerate(seen):
                add_command(observation, step, results[side], before[side] if before else observation)
            differences = compare(seen[0].facts, seen[1].facts)
            passing = [found for found in differences if self._is_new(found, known) and not found.path.startswith("command")]
            parted = [found for found in differences if found.parts_swarms]
            if parted or not passing or now > min(changed + patience, start + limit):
                return seen, parted or differences

    def _is_new(self, difference: Difference, known: set[str]) -> bool:
        return difference.kind not in known and not any(pattern.match(str(difference)) for pattern in self._accepted)

    def _both(self, work: Callable[[Swarm], Answer]) -> tuple[Answer, ...]:
        with ThreadPoolExecutor(2) as threads:
            return tuple(threads.map(work, self._swarms))


def forgotten_tasks(before: Observation, after: Observation, known: set[str]) -> set[str]:
    """Returns the pending tasks that have outlasted an update. Docker's scheduler drops them, so only swarmd's follow a change of nodes."""
    earlier = before.unplaced
    return {task for task, specs in after.unplaced.items() if task in known or earlier.get(task, specs) != specs}


def misses_ports(before: Observation, after: Observation) -> bool:
    """Returns True if Docker has kept a task with former ports, because it also has a former placement."""
    return any(before.endpoints.get(service) != after.endpoints.get(service) for service in after.with_former_placement)


def replaces_needlessly(before: Observation, after: Observation) -> bool:
    """Returns True if Docker has replaced the tasks of a service whose template has only gained or lost empty objects."""
    renewed = {service for task, service in after.tasks.items() if task not in before.tasks}
    pairs = [(before.templates.get(service), template) for service, template in after.templates.items() if service in renewed]
    return any(former != template and filled(former) == filled(template) for former, template in pairs)


def filled(value: object) -> object:
    """Returns a JSON value without its empty fields."""
    return {key: kept for key, inner in value.items() if (kept := filled(inner))} if isinstance(value, dict) else value


def shows_choice_of_nodes(before: tuple[Observation, ...], after: tuple[Observation, ...]) -> bool:
    """Returns True if a drained node has had different tasks in the two swarms, and the other node is paused and cannot take them."""
    ours, dockers = (observation.availability for observation in after)
    if ours != dockers or "pause" not in ours.values():
        return False
    return any(state == "drain" and before[0].services_on(role) != before[1].services_on(role) for role, state in ours.items())


def add_command(after: Observation, step: Step, result: Result, before: Observation) -> None:
    """Adds a command's status and output, the containers that it leaves, and the tasks that it has created."""
    line = step.line.removeprefix(WITH_LOCAL_NETWORK)
    verb = re.search(r"(?<=-X )\w+ engine[\w/]+", line) or re.search(r"docker( [a-z]+\b){1,2}( --filter \w+)?", line)
    # Some options crash the client, which then prints addresses of its memory.
    output = result.output.partition("[signal SIG")[0]
    # Lines of several objects or nodes come in any order.
    lines = sorted(filter(None, map(canonical, after.normalized(before.named(output)).splitlines())))
    place = " beside stopped containers" if step.command.endswith("network connect") and after.has_stopped_containers(step.role) else ""
    place += f" on the {step.role}" if step.command.endswith("network disconnect") else ""
    place += " on an unavailable node" if after.availability.get(step.role) in ("pause", "drain") else ""
    after.facts[f"command {verb[0] if verb else step.line}"] = {f"{result.status} {lines}{place} leaves {after.standalone}"}
    if step.command.startswith("docker service") or "docker stack" in step.command or "engine/services/" in step.line:
        for service, count in Counter(name for task, name in after.tasks.items() if task not in before.tasks).items():
            after.facts[f"new {'oversized ' if service in after.oversized else ''}tasks {service}"] = {str(count)}


def canonical(line: str) -> str:
    """Returns a line of output. A JSON object loses the order of its fields, and its empty ones."""
    try:
        return json.dumps({key: value for key, value in json.loads(line).items() if value}, sort_keys=True)
    except (ValueError, AttributeError):
        return line.strip()


def compare(ours: Facts, dockers: Facts) -> list[Difference]:
    def text(facts: Facts, path: str) -> str:
        return " | ".join(sorted(facts.get(path, ["-"])))

    paths = sorted({*ours, *dockers})
    return [Difference(path, text(ours, path), text(dockers, path)) for path in paths if ours.get(path) != dockers.get(path)]
