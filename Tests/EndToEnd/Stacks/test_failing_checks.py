"""Breaks what each check of pytest-swarmlab checks, and those of lab files that need machines. A new method needs a row."""

import json
import subprocess
import time
from collections.abc import Callable
from contextlib import AbstractContextManager
from pathlib import Path

import pytest
from pytest_swarmlab import CommandFailed, Machine, Swarm, Task

SERVICES = """
create() { docker service create --detach --no-resolve-image --restart-delay 1s --stop-signal KILL --name "$@"; }
create web --publish 8080:80 whoami
create talker busybox sh -c 'echo ready; sleep 1d'
create crash busybox sh -c 'echo cannot reach the database; sleep 2; exit 1'
for action in pause rollback; do create $action --update-order start-first --update-failure-action $action busybox sleep 1d; done
"""


@pytest.fixture(scope="module")
def broken(shared: Swarm) -> Swarm:
    shared["manager-1"].succeed(SERVICES)
    for name in ("pause", "rollback"):
        shared.wait_for_service(name)
        shared["manager-1"].succeed(f"docker service update --detach --args no-such-program {name}")
    return shared


def during(block: AbstractContextManager[object], work: Callable[[], object] = lambda: time.sleep(1.5)) -> None:
    with block:
        work()


def deploy(swarm: Swarm) -> None:
    Path("compose.yaml").write_text("services: {a: {image: busybox, command: cat /nothing, deploy: {restart_policy: {condition: none}}}}")
    swarm.deploy("compose.yaml", name="bad")


# The method, a use of it with something broken, and a part of the error.
ROWS: list[tuple[str, Callable[[Swarm, Machine], object], str]] = [
    ("succeed", lambda _, m: m.succeed("false"), "ended with 1"),
    ("succeed", lambda _, m: m.succeed("false | head -1"), "ended with 1"),
    ("succeed", lambda _, m: m.succeed("false\necho done"), "ended with 1"),
    ("execute", lambda _, m: m.execute("yes"), "printed more than 32 MiB"),
    ("fail", lambda _, m: m.fail("true"), "succeeded"),
    ("fail", lambda _, m: m.fail("crul x | grep y"), "not found"),
    ("wait_until_succeeds", lambda _, m: m.wait_until_succeeds("false", 0), "ended with 1"),
    ("wait_until_fails", lambda _, m: m.wait_until_fails("crul", 0), "not found"),
    ("wait_for_unit", lambda _, m: m.wait_for_unit("nothing", 0), "still after"),
    ("wait_for_open_port", lambda _, m: m.wait_for_open_port(9, 0), "still after"),
    ("wait_for_closed_port", lambda _, m: m.wait_for_closed_port(22, 0), "succeeded"),
    ("wait_for_file", lambda _, m: m.wait_for_file("nothing", 0), "still after"),
    ("wait_until", lambda s, _: s.wait_until(lambda: False, 0), "not true"),
    ("wait_for_node", lambda s, _: s.wait_for_node("worker-1", "down", 0), "is not down"),
    ("wait_for_service", lambda s, _: s.wait_for_service("crash", 1, 8), "cannot reach the database"),
    ("wait_for_service", lambda s, _: s.wait_for_service("pause", 1), "update is paused"),
    ("wait_for_service", lambda s, _: s.wait_for_service("rollback", 1), "rolled back"),
    ("wait_for_service", lambda s, _: s.wait_for_service("web", 2, 1), "does not run"),
    ("wait_for_service", lambda s, _: s.wait_for_service("wbe", 0, 1), "no such service"),
    ("wait_for_log", lambda s, _: s.wait_for_log("talker", "talker", 0), "no line"),
    ("logs", lambda s, _: s.logs("wbe"), "no manager knows"),
    ("tasks", lambda s, _: s.tasks("talker")[0].succeed("false; true"), "ended with 1"),
    ("tasks", lambda _, m: Task("gone", m, "0123456789ab", strict=False).fail("true"), "does not answer"),
    ("deploy", lambda s, _: deploy(s), "can't open '/nothing'"),
    ("watch", lambda s, m: during(s.watch(f"http://{m.ip}:8099/")), "no answer"),
    ("writes", lambda s, _: during(s.writes("true", "true")), "acknowledged writes are lost"),
    ("writes", lambda s, _: during(s.writes("false", "true", timeout=1)), "no write was acknowledged"),
    ("partition", lambda s, m: during(s.partition("worker-1", m, within=1)), "has not lasted"),
    ("partition", lambda s, m: during(s.partition(m, m)), "changes nothing"),
    ("block", lambda s, _: during(s.block("worker-1", "4789/udp", within=1)), "has not lasted"),
    ("mtu", lambda s, _: during(s.mtu("worker-1", 1400, within=1)), "has not lasted"),
    ("pause", lambda s, _: during(s.pause("worker-1", "docker"), lambda: s.lab("heal")), "has not lasted"),
]

# These change or read something, and decide nothing. `slow`, `fill`, `stall` and `clock` share the code of `partition`.
NO_CHECKS = """
address checkpoint clock close command copy_from_host copy_from_machine create disconnect docker environment_changes evidence fill ip
is_connected kill lab leader load machines mask remove report reset restore rewind slow stall start stop
"""


def test_every_check_has_a_row() -> None:
    methods = {name for kind in (Swarm, Machine, Task) for name in dir(kind) if not name.startswith("_")}
    assert methods == {row[0] for row in ROWS} | set(NO_CHECKS.split())


@pytest.mark.parametrize(("use", "error"), [row[1:] for row in ROWS], ids=[row[0] for row in ROWS])
def test_a_check_fails(
    broken: Swarm, use: Callable[[Swarm, Machine], object], error: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(tmp_path)
    with pytest.raises(CommandFailed, match=error):
        use(broken, broken["manager-1"])


def test_the_same_checks_pass_on_what_works(broken: Swarm) -> None:
    manager = broken["manager-1"]
    assert manager.succeed("echo out; echo error >&2") == "out\n"
    assert manager.succeed("false; echo out; echo error >&2", strict=False) == "out\n"
    assert broken.wait_for_log("talker", "^rea") == "ready"
    assert broken.tasks("talker")[0].succeed("echo $0") == "sh\n"


def test_the_evidence_has_the_output_of_services(broken: Swarm, tmp_path: Path) -> None:
    folder = broken.evidence("test", 1, str(tmp_path))
    for file in ("swarm.txt", "services/crash.log"):
        assert "cannot reach the database" in (folder / file).read_text()


def test_checks_of_lab_files_fail(tmp_path: Path) -> None:
    url = "http://${machine.manager-1.ip}:8080/"
    good = {"url": url, "host": "shop.test", "status": 200, "contains": "Host: shop.test", "pattern": "^Hostname", "timeout": "5s"}
    changes: list[dict[str, object]] = [
        {"url": url.replace("8080", "8099")},
        {"host": "other"},
        {"status": 201},
        {"contains": "cart"},
        {"pattern": "^cart"},
    ]
    steps = [
        {"on": "manager-1", "run": SERVICES},
        {"expect": {"services": "web", "http": good}},
        *({"expect": {"http": good | change}} for change in changes),
        *({"expect": {"services": services}, "timeout": "3s"} for services in ("crash", {"web": 2}, ["web", "wbe"])),
        {"on": "manager-1", "run": "false | true"},
        {"on": "manager-1", "run": "yes"},
    ]
    file = tmp_path / "lab.yaml"
    file.write_text(json.dumps({"name": "checks", "managers": 1, "steps": steps}))
    done = subprocess.run(["lab", "run", "--continue", str(file)], capture_output=True, text=True, timeout=600, check=False)
    verdicts = [line.split()[0] for line in done.stdout.splitlines() if line.startswith(("ok ", "FAIL ", "ERROR "))]
    assert verdicts == ["ok", "ok"] + ["FAIL"] * (len(steps) - 2), done.stdout + done.stderr
