"""Runs steps on two swarms, and finds the differences that are not on the list of intended ones."""

import json
import re
import time
from collections import Counter
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field, replace
from typing import TypeVar

from circumstances import Objects, of_objects, of_step, with_one_mistake
from findings import MISSING, Difference
from observation import Facts, Observation, RefusalError
from steps import WITH_LOCAL_NETWORK, Step
from swarm import ROLES, Result, Swarm, UnavailableError

Answer = TypeVar("Answer")
# The seconds for which a difference has to last. Docker restarts a task after five.
PATIENCE = 7
# The seconds after which swarms are compared although they are not quiet. Docker's gossip takes up to 60 to recover.
LIMIT = 70
# The seconds after which a worker of either swarm has found its restarted manager in the gossip again.
GOSSIP_RETURN = 62
# The limit while tasks wait for their predecessors. In each slot, Docker may wait a minute for one that has never started.
WAITING_LIMIT = 200


@dataclass(frozen=True)
class Outcome:
    """What the swarms show after a step."""

    step: Step
    #: The facts of swarmd, and those of Docker.
    facts: tuple[Facts, ...]
    differences: list[Difference]
    #: Empty if a swarm does not answer, repeats a job, or its tasks keep failing. The facts then only say that.
    observations: tuple[Observation, ...] = field(default=(), repr=False)
    #: True if both managers are locked or have lost their quorum. Later steps can end that.
    is_refused: bool = False


@dataclass
class Wait:
    """The wait for both swarms to settle after a step. Times are in seconds since the step."""

    patience: float
    limit: float
    now: float = 0
    _start: float = field(default_factory=time.monotonic)
    _changed: float = 0
    _facts: list[Facts] = field(default_factory=list)

    def pause(self) -> None:
        time.sleep(0.25)
        self.now = time.monotonic() - self._start

    def record(self, facts: list[Facts], *, is_quiet: bool) -> bool:
        """Returns True if the swarms are quiet, and show the same facts as last time."""
        is_steady = is_quiet and facts == self._facts
        if not is_steady:
            self._facts, self._changed = facts, self.now
        return is_steady

    def extend(self) -> None:
        """Postpones the limit for tasks that wait for their predecessors."""
        self.limit = max(self.limit, min(self.now + 2 * self.patience, WAITING_LIMIT))

    @property
    def has_timed_out(self) -> bool:
        return self.now > self.limit

    @property
    def is_over(self) -> bool:
        return self.has_timed_out or self.now > self._changed + self.patience


class Comparison:
    def __init__(self, ours: Swarm, dockers: Swarm, accepts: Callable[[Difference], bool]) -> None:
        #: The outcome of each step of the latest run.
        self.outcomes: list[Outcome] = []
        self.accepts = accepts
        self._swarms = (ours, dockers)
        self._gossip_return = 0.0

    def run(self, steps: list[Step], known: set[str]) -> Iterator[tuple[int, Difference]]:
        """Yields each new kind of difference, with the number of steps that led to it.

        Kinds in `known` are not reported, and the sequence goes on without waiting for them to end.
        """
        known = set(known)
        self.outcomes = []
        self._both(Swarm.reset)
        before: tuple[Observation, ...] = ()
        objects = Objects()
        for count, drawn in enumerate(steps, 1):
            step = with_one_mistake(drawn, objects)
            outcome = self._take(step, before, objects, known)
            self.outcomes.append(outcome)
            after = outcome.observations
            parted = [difference for difference in outcome.differences if difference.parts_swarms]
            tasks_differ = bool(before and after) and shows_choice_of_nodes(before, after)
            for difference in parted or outcome.differences:
                if self._is_new(difference, known) and not (tasks_differ and difference.depends_on_tasks):
                    known.add(difference.kind)
                    yield count, difference
            if outcome.is_refused and not parted:
                continue
            if tasks_differ or not after or (parted and not self._reunite(step)):
                return
            # After an update that is stuck, chance decides what the next step finds.
            if not all(observation.is_quiet for observation in after):
                return
            before = after
            objects = after[1].objects.after(objects).without(step.containers if parted else set())

    def _reunite(self, step: Step) -> bool:
        """Removes the container of a step that has parted the swarms, so that the sequence can go on. Returns False for other steps."""
        if step.containers:
            self._run(Step(step.role, "docker rm -f", (), " ".join(step.containers)))
        return bool(step.containers)

    def _run(self, step: Step) -> tuple[Result, ...]:
        def run(swarm: Swarm) -> Result:
            result = swarm.run(step.role, step.line)
            # Either swarm may have changed the object between the client's two requests.
            return swarm.run(step.role, step.line) if "update out of sequence" in result.output else result

        return self._both(run)

    def _take(self, step: Step, before: tuple[Observation, ...], objects: Objects, known: set[str]) -> Outcome:
        """Runs a step. Then waits until both swarms are quiet and alike, or have been different for long enough."""
        since = time.time()
        results = self._run(step)
        if step.role == "manager" and re.search(r"restart docker|swarm unlock$", step.line):
            self._gossip_return = time.monotonic() + GOSSIP_RETURN
        lateness = max(0, self._gossip_return - time.monotonic())
        wait = Wait(PATIENCE * self._swarms[0].slowness + lateness, LIMIT * self._swarms[0].slowness + lateness)
        # A job has run twice even if its second task is deleted meanwhile.
        repeated: list[set[str]] = [set(), set()]
        while True:
            wait.pause()
            try:
                answers = self._both(lambda swarm: observed(swarm, since))
                if refusals := [answer for answer in answers if isinstance(answer, RefusalError)]:
                    if len(refusals) < len(answers):
                        raise refusals[0]
                    return refused(step, results, before, refusals)
                seen = tuple(answer for answer in answers if isinstance(answer, Observation))
                repeated = [repeated[side] | observation.objects.repeated_jobs() for side, observation in enumerate(seen)]
                if repeated[0] != repeated[1]:
                    # The counts of tasks differ from now on, and Docker may repeat the job without end.
                    facts = [job_facts(observation.objects, repeated[side]) for side, observation in enumerate(seen)]
                    wait.record(facts, is_quiet=seen[0].is_quiet)
                    if not wait.is_over:
                        continue
                    for side, observation in enumerate(seen):
                        facts[side] |= command_facts(observation, step, results[side], before[side] if before else observation)
                    return final_outcome(step, facts, objects, seen)
                failures = [observation.failures(before[side].tasks if before else ()) for side, observation in enumerate(seen)]
                if all(failures) or (any(failures) and wait.has_timed_out):
                    # Such swarms never become quiet, and only the errors do not depend on the instant.
                    return final_outcome(step, failures, objects, seen)
                if any(failures):
                    continue
                if any(observation.has_waiting_tasks for observation in seen):
                    wait.extend()
                facts = [dict(observation.facts) for observation in seen]
                is_steady = wait.record(facts, is_quiet=all(observation.is_quiet for observation in seen))
                if not is_steady and not wait.has_timed_out:
                    continue
                with ThreadPoolExecutor(2) as threads:
                    list(threads.map(Observation.probe, seen))
            except UnavailableError as error:
                if wait.has_timed_out:
                    errors = tuple({"a swarm does not answer": {str(error)}} if swarm is error.swarm else {} for swarm in self._swarms)
                    return Outcome(step, errors, compare(*errors))
                continue
            for side, observation in enumerate(seen):
                add_command(observation, step, results[side], before[side] if before else observation)
            differences = [explained(found, step, objects, seen) for found in compare(seen[0].facts, seen[1].facts)]
            passing = [found for found in differences if self._is_new(found, known) and not found.is_final]
            if any(found.parts_swarms for found in differences) or not passing or wait.is_over:
                return Outcome(step, (seen[0].facts, seen[1].facts), differences, seen)

    def _is_new(self, difference: Difference, known: set[str]) -> bool:
        return difference.kind not in known and not self.accepts(difference)

    def _both(self, work: Callable[[Swarm], Answer]) -> tuple[Answer, ...]:
        with ThreadPoolExecutor(2) as threads:
            return tuple(threads.map(work, self._swarms))


def observed(swarm: Swarm, since: float) -> Observation | RefusalError:
    try:
        return Observation(swarm, since)
    except RefusalError as refusal:
        return refusal


def refused(step: Step, results: tuple[Result, ...], before: tuple[Observation, ...], refusals: list[RefusalError]) -> Outcome:
    """Returns what swarms show that have no working manager: the reason, the states of the nodes, and the command's result."""
    facts = tuple(refusal.facts for refusal in refusals)
    for side, former in enumerate(before):
        facts[side].update(command_facts(former, step, results[side], former))
    return Outcome(step, facts, compare(*facts), is_refused=True)


def job_facts(objects: Objects, repeated: set[str]) -> Facts:
    """Returns which jobs run twice, and how much of its work each has done."""
    repeats = {f"job {name} runs twice": {"true"} for name in repeated}
    return repeats | {f"job {name} has completed": {str(count)} for name, count in objects.completed_work().items()}


def final_outcome(step: Step, facts: list[Facts], before: Objects, after: tuple[Observation, ...]) -> Outcome:
    """Returns an outcome that ends the sequence, with the only facts that can still be compared."""
    return Outcome(step, tuple(facts), [explained(found, step, before, after) for found in compare(*facts)])


def explained(difference: Difference, step: Step, before: Objects, after: tuple[Observation, ...]) -> Difference:
    """Returns a difference with its circumstances: for a command those that it has found, and otherwise the present ones."""
    text = f"{difference.path} {difference.ours} {difference.dockers}"
    if difference.is_final:
        sentences = of_step(step, before) | of_objects(before, f"{text} {step.line}")
    else:
        sentences = of_objects(after[1].objects.after(before), text) | after[0].remarks.get(difference.path, set())
    return replace(difference, circumstances=tuple(sorted(sentences)))


def shows_choice_of_nodes(before: tuple[Observation, ...], after: tuple[Observation, ...]) -> bool:
    """Returns True if the swarms have placed tasks differently, and that decides which of them a step ends.

    That is so if a node loses tasks that are not replaced, if a service gets other constraints, and if a node is drained while the
    other one is paused and cannot take its tasks.
    """
    if loses_other_slots([side.objects for side in before], [side.objects for side in after]):
        return True
    earlier = before[1].constraints
    changed = [name for name, present in after[1].constraints.items() if present != earlier.get(name, present)]
    if any(before[0].services_on(role)[name] != before[1].services_on(role)[name] for name in changed for role in ROLES):
        return True
    ours, dockers = (observation.availability for observation in after)
    if ours != dockers or "pause" not in ours.values():
        return False
    return any(state == "drain" and before[0].services_on(role) != before[1].services_on(role) for role, state in ours.items())


def loses_other_slots(before: list[Objects], after: list[Objects]) -> bool:
    """Returns True if both swarms have lost exactly the irreplaceable tasks of the same node, but that node had different ones."""
    places = [objects.irreplaceable_tasks() for objects in before]
    lost = [places[side].keys() - objects.irreplaceable_tasks().keys() for side, objects in enumerate(after)]
    return lost[0] != lost[1] and any(lost == [{task for task, node in side.items() if node == role} for side in places] for role in ROLES)


def add_command(after: Observation, step: Step, result: Result, before: Observation) -> None:
    """Adds a command's result, and the tasks that it has created."""
    after.facts |= command_facts(after, step, result, before)
    if step.command.startswith("docker service") or "docker stack" in step.command or "engine/services/" in step.line:
        for service, count in Counter(name for task, name in after.tasks.items() if task not in before.tasks).items():
            after.facts[f"new {'oversized ' if service in after.oversized else ''}tasks {service}"] = {str(count)}


def command_facts(after: Observation, step: Step, result: Result, before: Observation) -> Facts:
    """Returns a command's status and output, and the containers that it leaves."""
    facts: Facts = {}
    line = step.line.removeprefix(WITH_LOCAL_NETWORK)
    verb = re.search(r"(?<=-X )\w+ engine[\w/]+", line) or re.search(r"docker( [a-z]+\b){1,2}( --filter \w+)?", line)
    # Some options crash the client, which then prints addresses of its memory.
    output = result.output.partition("[signal SIG")[0]
    # Lines of several objects or nodes come in any order.
    lines = sorted(filter(None, map(canonical, after.normalized(before.named(output)).splitlines())))
    command = verb[0] if verb else step.line
    if command.startswith("docker network ls") and result.status == 0:
        # Each network has its own reason to be in the list.
        facts = {f"listed by {command}: {row}": {str(count)} for row, count in Counter(lines).items()}
        lines = []
    return facts | {f"command {command}": {f"{result.status} {lines} leaves {after.standalone}"}}


def canonical(line: str) -> str:
    """Returns a line of output. A JSON object loses the order of its fields, and its empty ones."""
    try:
        return json.dumps({key: value for key, value in json.loads(line).items() if value}, sort_keys=True)
    except (ValueError, AttributeError):
        return line.strip()


def shown(facts: Facts, path: str) -> str:
    return " | ".join(sorted(facts.get(path, [MISSING])))


def compare(ours: Facts, dockers: Facts) -> list[Difference]:
    paths = sorted({*ours, *dockers})
    return [Difference(path, shown(ours, path), shown(dockers, path)) for path in paths if ours.get(path) != dockers.get(path)]
