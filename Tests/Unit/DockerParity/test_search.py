"""Which findings fail the search, and which steps it runs. These tests need no machines."""

from collections.abc import Iterator
from dataclasses import replace
from typing import cast

import pytest
from circumstances import Objects, of_objects, of_step, with_one_mistake
from comparison import Comparison, Outcome, compare, job_facts, loses_other_slots
from findings import MISSING, Intended
from observation import Observation
from search import Finding, confirmed, is_dockers_race
from steps import WITH_LOCAL_NETWORK, Step, creation

STEP = Step("manager", "docker service create --name s1")
PATH = "inside s1 resolves s1"
#: The values of swarmd and Docker at `PATH` after each step of a run. None stands for a step after which tasks keep failing.
Run = list[tuple[str, str] | None]


class Replay(Comparison):
    """Shows given values instead of running steps."""

    def __init__(self, *runs: Run) -> None:
        self.accepts = lambda difference: difference.dockers == "intended"
        self._runs = iter(runs)

    def run(self, steps: list[Step], known: set[str]) -> Iterator[Finding]:
        self.outcomes = []
        for values in next(self._runs):
            facts = tuple({} if value == MISSING else {PATH: {value}} for value in values or (MISSING, MISSING))
            self.outcomes.append(Outcome(STEP, facts, compare(*facts), (cast(Observation, None),) if values else ()))
        findings = [(count, found) for count, outcome in enumerate(self.outcomes, 1) for found in outcome.differences]
        yield from [finding for finding in findings if not self.accepts(finding[1])][:1]


@pytest.mark.parametrize(
    ("first", "second", "fails"),
    [
        pytest.param([("a", "b")], [("a", "b")], True, id="both are steady"),
        pytest.param([("a", "-")], [("a", "a")], False, id="Docker is unsteady"),
        pytest.param([("-", "b")], [("-", "-")], False, id="Docker has a surplus once"),
        pytest.param([("a", "-")], [("a", "intended")], False, id="Docker differs as intended in the second run"),
        pytest.param([("-", "a")], [("a", "a")], True, id="swarmd is unsteady"),
        pytest.param([("a", "-")], [("-", "-")], True, id="swarmd has a surplus once"),
        pytest.param([("a", "b")], [("c", "c")], True, id="both are unsteady"),
        pytest.param([("a", "b")], [("a", "c")], True, id="Docker never agrees"),
        pytest.param([("a", "a"), ("a", "-")], [("a", "a")], True, id="the second run ends early"),
        pytest.param([("-", "b")], [None], True, id="the second run does not see the path"),
        pytest.param([("a", "-"), ("a", "a")], [("a", "a"), ("-", "a")], True, id="swarmd fails only in the second run"),
        pytest.param([("a", "-"), ("b", "a")], [("a", "a"), ("b", "a")], True, id="a race comes before a defect of its kind"),
    ],
)
def test_only_dockers_races_pass(first: Run, second: Run, fails: bool) -> None:
    replay, steps = Replay(first, second), [STEP] * len(first)
    assert bool(confirmed(replay, steps, list(replay.run(steps, set())), set())) == fails


@pytest.mark.parametrize(("network", "is_race"), [("n2", True), ("1pou56luejr0jst4lpdaojs8j", False), ("0123456789ab", False)])
def test_a_surplus_under_a_random_id_is_no_race(network: str, is_race: bool) -> None:
    (surplus,) = compare({}, {f"container ct3 Networks.{network}.Listed": {"true"}})
    other_run = [Outcome(STEP, ({}, {}), [], (cast(Observation, None),))]
    assert is_dockers_race((1, surplus), other_run, lambda _: False) == is_race


NETWORK = {"Id": "1", "Name": "n1", "Scope": "swarm", "Driver": "overlay", "Attachable": True, "Internal": False}
OBJECTS = Objects(networks=[NETWORK | {"IPAM": {"Config": [{"Subnet": "10.9.1.0/24"}]}}], secrets=[{"ID": "2", "Spec": {"Name": "x1"}}])


@pytest.mark.parametrize(
    ("line", "reasons"),
    [
        ("docker network create --subnet '10.9.1.1/24' n2", ["a subnet that overlaps n1"]),
        ("docker network create --subnet 10.9.2.0/24 n2", []),
        ("docker run --name ct1 --network n1 --ip 10.9.2.50", ["10.9.2.50, which is outside n1"]),
        ("docker run --name ct1 --network n1 --ip 10.9.1.50", []),
    ],
)
def test_only_real_mistakes_are_circumstances(line: str, reasons: list[str]) -> None:
    assert [sentence.partition("asks for ")[2] for sentence in of_step(Step("manager", line), OBJECTS) if "asks" in sentence] == reasons


@pytest.mark.parametrize(("secret", "reasons"), [("2", []), ("3", ["s1 had the removed secret x1"])])
def test_only_a_removed_secret_excuses_a_refused_rollback(secret: str, reasons: list[str]) -> None:
    previous = {"TaskTemplate": {"ContainerSpec": {"Secrets": [{"SecretID": secret, "SecretName": "x1"}]}}}
    service = {"ID": "4", "Spec": {"Name": "s1", "Mode": {}, "TaskTemplate": {}}, "PreviousSpec": previous, "Endpoint": {}}
    sentences = of_objects(Objects(services=[service], secrets=OBJECTS.secrets), "s1")
    assert [sentence for sentence in sentences if " had " in sentence] == reasons


@pytest.mark.parametrize(
    ("step", "kept"),
    [
        (Step("manager", "docker secret create", ("--label a",), "x1 -"), []),
        (Step("manager", "docker secret create", ("--label a",), "x2 -"), [0]),
        (Step("manager", "docker network create", ("--internal", "--subnet 10.9.1.0/24"), "n2"), [1]),
        (Step("manager", "docker network create", ("--internal", "--subnet 10.9.2.0/24"), "n2"), [0, 1]),
        (Step("manager", f"{WITH_LOCAL_NETWORK}docker run --name ct3 --network n1", ("--dns 10.77.0.1",)), [0]),
        (creation("service", {"Name": "s1"}, (".Labels = {}", '.Networks[0].Target = "n2"')), [1]),
        (creation("service", {"Name": "s1"}, (".Labels = {}", '.Networks[0].Target = "n1"')), [0, 1]),
    ],
)
def test_a_mistake_comes_alone(step: Step, kept: list[int]) -> None:
    assert with_one_mistake(step, OBJECTS).options == tuple(step.options[index] for index in kept)


@pytest.mark.parametrize(
    ("mode", "change", "is_repeated"),
    [
        ("ReplicatedJob", {"NodeID": "other"}, True),
        ("ReplicatedJob", {"Status": {"State": "pending"}}, True),
        ("ReplicatedJob", {"Slot": 1}, False),
        ("ReplicatedJob", {"JobIteration": {"Index": 1}}, False),
        ("ReplicatedJob", {"Status": {"State": "failed"}}, False),
        ("ReplicatedJob", {"Status": {"State": "running"}, "DesiredState": "shutdown"}, False),
        ("GlobalJob", {"DesiredState": "shutdown"}, True),
        ("GlobalJob", {"NodeID": "other"}, False),
    ],
)
def test_only_a_second_task_for_the_same_work_repeats_a_job(mode: str, change: dict[str, object], is_repeated: bool) -> None:
    job = {"ID": "4", "Spec": {"Name": "s1", "Mode": {mode: {}}}, "JobStatus": {}}
    task = {"ServiceID": "4", "NodeID": "5", "JobIteration": {}, "DesiredState": "complete", "Status": {"State": "complete"}}
    assert Objects(services=[job], tasks=[task, {**task, **change}]).repeated_jobs() == ({"s1"} if is_repeated else set())


@pytest.mark.parametrize(
    ("second", "unintended"),
    [
        ({}, []),
        ({"Status": {"State": "pending"}}, ["job s1 has completed"]),
        ({"JobIteration": {}}, ["job s1 has completed"]),
    ],
)
def test_a_job_that_docker_repeats_still_has_to_complete_on_each_node(second: dict[str, object], unintended: list[str]) -> None:
    job = {"ID": "4", "Spec": {"Name": "s1", "Mode": {"GlobalJob": {}}}, "JobStatus": {"JobIteration": {"Index": 1}}}
    task = {"ServiceID": "4", "NodeID": "5", "JobIteration": {"Index": 1}, "DesiredState": "complete", "Status": {"State": "complete"}}
    other = {**task, "NodeID": "6"}
    sides = [Objects(services=[job], tasks=tasks) for tasks in ([task, {**other, **second}], [task, other, other])]
    ours, dockers = (job_facts(objects, objects.repeated_jobs()) for objects in sides)
    differences = [replace(found, circumstances=("s1 has the mode GlobalJob",)) for found in compare(ours, dockers)]
    assert [found.path for found in differences if not Intended.load().accepts(found)] == unintended


def replicas(places: str, condition: str) -> Objects:
    """Returns a service whose slots run on the manager (m), on the worker (w), or not at all (-)."""
    task = {"ServiceID": "4", "DesiredState": "running", "Spec": {"RestartPolicy": {"Condition": condition}}}
    return Objects(
        services=[{"ID": "4", "Spec": {"Name": "s1"}}],
        nodes=[{"ID": role[0], "Description": {"Hostname": role}} for role in ("manager", "worker")],
        tasks=[
            {**task, "Slot": slot, "NodeID": node, "Status": {"State": "failed" if node == "-" else "running"}}
            for slot, node in enumerate(places, 1)
        ],
    )


@pytest.mark.parametrize(
    ("before", "after", "condition", "is_chance"),
    [
        pytest.param("mw wm", "m- -m", "none", True, id="the worker had another slot"),
        pytest.param("m w", "m -", "none", True, id="only one worker had the task"),
        pytest.param("mw wm", "m- -m", "any", False, id="the tasks should be replaced"),
        pytest.param("mw mw", "m- m-", "none", False, id="the swarms are still alike"),
        pytest.param("mw wm", "mw -m", "none", False, id="swarmd keeps its task"),
        pytest.param("mw wm", "-- -m", "none", False, id="swarmd loses both tasks"),
        pytest.param("mw mw", "-w m-", "none", False, id="swarmd loses the other node's task"),
    ],
)
def test_only_the_choice_of_nodes_excuses_other_lost_slots(before: str, after: str, condition: str, is_chance: bool) -> None:
    assert loses_other_slots(*([replicas(side, condition) for side in sides.split()] for sides in (before, after))) == is_chance
