"""The list of intended differences accepts its examples, and reports the defects next to them. These tests need no machines."""

import re
import tomllib
from collections.abc import Iterator
from dataclasses import replace
from typing import Any

import pytest
from findings import HERE, MISSING, Difference, Intended, ListError

INTENDED = Intended.load()
EXAMPLES = [
    Difference(table["path"], table["swarmd"], table["docker"], tuple(table.get("when", [])))
    for table in tomllib.loads(HERE.joinpath("examples.toml").read_text())["finding"]
]
each_example = pytest.mark.parametrize("example", EXAMPLES, ids=lambda example: example.path)
CRASHES = ["error during connect: EOF", "Error response from daemon: internal error"]


def answer(status: int, *lines: str, leaves: tuple[str, ...] = ()) -> str:
    return f"{status} {list(lines)} leaves {list(leaves)}"


def other_values(value: str) -> Iterator[str]:
    """Yields crashes, foreign values, and the value with one word changed or with something added."""
    yield from CRASHES
    yield from ("", '"other"', '["other"]', "false", "7654321", f"{value} | other", f"other {value}", f"{value}\nother")
    for word in re.finditer(r"\w+", value):
        yield f"{value[: word.start()]}{'7654321' if word[0].isdigit() else 'foreign'}{value[word.end() :]}"
    if command := re.fullmatch(r"(\d+) \[(.*)] (leaves .*)", value):
        status, lines, containers = command.groups()
        for crash in CRASHES:
            yield from (f"{code} {[crash]} {containers}" for code in (status, 1, 125))
            yield f"{status} [{lines}{', ' if lines else ''}{crash!r}] {containers}"
        yield f"{int(status == '0')} [{lines}] {containers}"
        yield f"{status} [{lines}] leaves ['ct1', 'ct2', 'ct3']"


@each_example
def test_example_is_accepted(example: Difference) -> None:
    assert INTENDED.accepts(example)


def test_each_form_has_an_example() -> None:
    assert [form.path for form in INTENDED.forms if not any(map(form.accepts, EXAMPLES))] == []


@each_example
def test_another_value_of_swarmd_is_reported(example: Difference) -> None:
    assert [value for value in other_values(example.ours) if INTENDED.accepts(replace(example, ours=value))] == []


@each_example
def test_another_value_of_docker_is_reported(example: Difference) -> None:
    assert [value for value in other_values(example.dockers) if INTENDED.accepts(replace(example, dockers=value))] == []


@each_example
def test_another_path_is_reported(example: Difference) -> None:
    assert [path for path in other_values(example.path) if INTENDED.accepts(replace(example, path=path))] == []


@each_example
def test_each_circumstance_is_required(example: Difference) -> None:
    for sentence in example.circumstances:
        others = tuple(other for other in example.circumstances if other != sentence)
        assert not INTENDED.accepts(replace(example, circumstances=others)), sentence


@each_example
def test_refusal_needs_a_reason(example: Difference) -> None:
    """Without circumstances, a form would also accept a swarmd that refuses every such command."""
    assert example.circumstances or not example.is_final


@pytest.mark.parametrize(
    "example", [example for example in EXAMPLES if example.path.endswith("file /etc/hosts")], ids=lambda example: example.path
)
def test_the_opposite_difference_in_hosts_is_reported(example: Difference) -> None:
    assert not INTENDED.accepts(replace(example, ours=example.dockers, dockers=example.ours))


def next_to(path: str, /, **changes: Any) -> Difference:
    """Returns the first example with a path, after changes that turn it into a defect."""
    return replace(next(example for example in EXAMPLES if re.fullmatch(path, example.path)), **changes)


DAEMON = "Error response from daemon: "
OVERLAP = f"{DAEMON}Pool overlaps with other one on this address space: <address>/24 and <address>/24 of network n1"
NOT_ATTACHABLE = f"{DAEMON}Could not attach to network n1: rpc error: code = PermissionDenied desc = network n1 not manually attachable"
DANGLING = "listed by docker network ls --filter dangling: n1 overlay swarm"
DEFECTS = {
    "a task has lost --dns": Difference("container s1 HostConfig.Dns", MISSING, '["10.77.0.1"]'),
    "a task has another DNS server": next_to(r"container s\d HostConfig.Dns", ours='["<address>"]'),
    "a container shows swarmd's DNS server": Difference("container ct1 HostConfig.Dns", '"<the node in an overlay network>"', MISSING),
    "a container has lost --dns with its network": next_to("container ct1 HostConfig.Dns", dockers='["10.77.0.1"]'),
    "a task is in the host's network": next_to(r"container s\d HostConfig.NetworkMode", ours='"host"'),
    "a task is in a foreign network": next_to(r"container s\d HostConfig.NetworkMode", ours='"<n2>"'),
    "the grace period is wrong": next_to(r"container s\d Config.StopTimeout", ours='"0 s"'),
    "there is no default route": next_to(r"inside \w+ route to default", ours=MISSING),
    "an internal container has a way out": Difference("inside ct1 route to default", '"via an overlay network"', MISSING),
    "there is no route to a local network": Difference("inside ct1 route to n3", MISSING, '"MTU 1500"'),
    "the MTU is wrong": Difference("inside ct1 route to n1", '"MTU 1500"', '"MTU 1450"'),
    "the filter dangling crashes": Difference("command docker network ls --filter dangling", answer(1, CRASHES[0]), answer(0)),
    "the filter dangling misses a network": Difference(DANGLING, MISSING, "1"),
    "the filter dangling lists a network twice": Difference(DANGLING, "2", "1"),
    "the filter name lists every network": Difference("listed by docker network ls --filter name: n1 bridge swarm", "1", MISSING),
    "every new network is refused": Difference("command docker network create", answer(1, OVERLAP), answer(0, "<n2>")),
    "the overlap names another network": Difference(
        "command docker network create", answer(1, OVERLAP), answer(0, "<n2>"), ("the step asks for a subnet that overlaps ingress",)
    ),
    "every attachment fails": Difference(
        "command docker run",
        answer(125, f"docker: {DAEMON}Could not attach to network n1: internal error."),
        answer(125, f"docker: {DAEMON}Could not attach to network n1: rpc error: code = NotFound desc = network n1 not found."),
        ("n1 does not exist",),
    ),
    "an attachable network is refused": Difference(
        "command docker create",
        answer(1, NOT_ATTACHABLE),
        answer(0, "<hex>", leaves=("ct1",)),
        ("n1 is attachable", "n2 is not attachable", "the step names ct1"),
    ),
    "a refusal removes another container": Difference(
        "command docker create",
        answer(1, NOT_ATTACHABLE),
        answer(0, "<hex>", leaves=("ct1", "ct2")),
        ("n1 is not attachable", "the step names ct1"),
    ),
    "a taken name crashes": Difference("command docker secret create", answer(1, CRASHES[0]), answer(1, "secret x1 already exists")),
    "a free name is taken": Difference("command docker secret create", answer(1, "secret x1 already exists"), answer(1, "invalid label")),
    "every rollback is refused": next_to("command docker service rollback", ours=answer(1, f"{DAEMON}service s1 not found")),
    "a rollback misses a secret that exists": next_to("command docker service rollback", circumstances=("s1 had the removed secret x2",)),
    "a name leaks into another network": Difference(
        "inside ct1 resolves s1", '["vip of s1@n2"]', MISSING, ("ct1 is in n1", "s1 is called s1")
    ),
    "a name without a task resolves": Difference(
        "inside ct1 resolves s1", '["vip of s1@n1"]', MISSING, ("ct1 is in n1", "s1 is called s1")
    ),
    "an alias does not resolve": next_to("inside ct1 resolves box", ours=MISSING),
    "an alias has a foreign address": next_to("inside ct1 resolves box", ours='["ct3@n2"]'),
    "a connected container lacks its line": next_to(r"inside ct\d file /etc/hosts", circumstances=()),
    "a global job leaves a node out": Difference("tasks st_job complete", "1", "2", ("st_job has the mode GlobalJob",)),
    "swarmd repeats a job": next_to("job s1 runs twice", ours="true", dockers=MISSING),
    "former runs of a job keep running": Difference("tasks st_job running", "2", MISSING),
    "an oversized service gets ever more tasks": next_to("new oversized tasks s1", ours="9"),
    "a Raft setting returns to its default": next_to("swarm Raft.SnapshotInterval", circumstances=("SnapshotInterval was last 2",)),
    "the service in host is in an overlay network": next_to("task s3 running Networks", ours='["<n1>"]'),
    "a running task has no networks": Difference("task s1 running Networks", MISSING, '["<n1>"]'),
    "a service's history has no limit": Difference("tasks s1 complete", "9", "5"),
}


@pytest.mark.parametrize("defect", DEFECTS.values(), ids=DEFECTS)
def test_defect_is_reported(defect: Difference) -> None:
    assert not INTENDED.accepts(defect)


def listing(finding: str) -> Intended:
    return Intended(f'[terms]\nall = ".*"\n[[difference]]\nsays = "It differs"\n{finding}', "It differs.")


def test_loader_takes_an_exact_entry() -> None:
    intended = listing("finding = [{path = 'p (?P<name>s1|s2)', swarmd = 'a|b', docker = '(?P=name)', when = ['(?P=name) runs']}]")
    assert intended.accepts(Difference("p s1", "b", "s1", ("n1 exists", "s1 runs")))
    assert not intended.accepts(Difference("p s1", "b", "s2", ("s1 runs",)))
    assert not intended.accepts(Difference("p s1", "b", "s1", ("s2 runs",)))
    assert not intended.accepts(Difference("p s1", "b", "s1", ("s1 runs late",)))


@pytest.mark.parametrize(
    ("entry", "reason"),
    [
        ("finding = [{path = 'p', swarmd = 'a'}]", "has path, swarmd, docker"),
        ("finding = [{path = 'p', docker = 'b'}]", "has path, swarmd, docker"),
        ("finding = [{path = 'p', swarmd = 'a', docker = 'b', wen = ['c']}]", "has path, swarmd, docker"),
        ("finding = [{path = 'p', swarmd = 'a', docker = 'b', when = 'c'}]", "when is a list"),
        ("finding = [{path = 'p', swarmd = '.*', docker = 'b'}]", "swarmd is too broad"),
        ("finding = [{path = 'p', swarmd = 'a', docker = '[^x]+'}]", "docker is too broad"),
        ("finding = [{path = 'p', swarmd = '1 .*', docker = 'b'}]", "swarmd is too broad"),
        ("finding = [{path = 'p', swarmd = '\\d+', docker = 'b'}]", "swarmd is too broad"),
        ("finding = [{path = 'p', swarmd = 'a', docker = '{{all}}'}]", "docker is too broad"),
        ("finding = [{path = 'p', swarmd = '(?P<x>a)', docker = '(?P=x).*'}]", "docker is too broad"),
        ("finding = [{path = '.+', swarmd = 'a', docker = 'b'}]", "path is too broad"),
        ("finding = [{path = 'p', swarmd = '{{none}}', docker = 'b'}]", "unknown term"),
        ("finding = [{path = 'p', swarmd = '(', docker = 'b'}]", "missing"),
        ("matches = ['p']", "unknown keys: matches"),
        ("[[difference]]\nsays = 'Nobody says so'", "does not say that"),
    ],
)
def test_loader_refuses(entry: str, reason: str) -> None:
    with pytest.raises(ListError, match=reason):
        listing(entry)
