"""The fixture `swarm`."""

from __future__ import annotations

import os
import shlex
import sys
import time
from collections.abc import Generator, Iterator
from contextlib import closing, contextmanager, nullcontext, suppress
from pathlib import Path
from typing import TYPE_CHECKING, Literal

import pytest

# Every test run on the computer loads this file, so it imports nothing else until a test needs a swarm.
if TYPE_CHECKING:
    from pluggy import Result

    from .isolation import Isolation
    from .pool import Pool
    from .swarm import Swarm
    from .termination import Termination

isolation: pytest.StashKey[Isolation] = pytest.StashKey()
termination: pytest.StashKey[Termination] = pytest.StashKey()
kept = pytest.StashKey["Swarm"]()
started = pytest.StashKey[float]()
current = pytest.StashKey["Swarm"]()

#: The report of a failed test has this many of the last lines of each service.
MAX_SERVICE_LINES = 100


def pytest_addoption(parser: pytest.Parser, pluginmanager: pytest.PytestPluginManager) -> None:
    group = parser.getgroup("swarmlab", "Docker Swarm (pytest-swarmlab)")
    group.addoption("--swarmlab", metavar="FILE", help="lab file with the machines for the fixture `swarm`")
    group.addoption(
        "--swarmlab-fresh", choices=["test", "module", "session"], default="test", help="how long tests share a swarm (default: test)"
    )
    group.addoption(
        "--swarmlab-spares",
        type=int,
        metavar="N",
        help="swarms to prepare while another is tested (default: 1 for light machines, 0 for virtual ones, which rewind)",
    )
    group.addoption("--swarmlab-rebuild", action="store_true", help="build the machines and run their set-up although they are cached")
    group.addoption(
        "--swarmlab-reuse", action="store_true", help="run all tests on the lab as lab up leaves it, without resets, and leave it up"
    )
    group.addoption(
        "--swarmlab-orchestrator",
        choices=["swarmd", "engine"],
        help="engine is Docker's own Swarm mode (default: that of the lab file, then $LAB_TEST_ORCHESTRATOR, then engine where it can run)",
    )
    group.addoption("--swarmlab-faithful", action="store_true", help="keep Docker's timeouts although the lab file shortens them")
    group.addoption(
        "--swarmlab-allow",
        action="append",
        default=[],
        metavar="TARGET",
        help="let the machines reach HOST:PORT, internet or all (default: nothing outside of the swarm)",
    )
    group.addoption("--swarmlab-steps", action="store_true", help="run the steps of the lab file on each new swarm, before the tests")
    group.addoption("--swarmlab-keep", action="store_true", help="keep the swarms of failed tests until the next test run")
    group.addoption(
        "--swarmlab-artifacts", metavar="DIR", help="write logs, tasks and a picture of the cluster to this folder after each failed test"
    )
    group.addoption(
        "--swarmlab-on-failure",
        choices=["report", "checkpoint"],
        default="report",
        help="after a failed test: report it, or save all machines in a checkpoint, keep the swarm, and print how to return (default: report)",
    )
    # This is the earliest hook. Plugins that are loaded after this one may use Docker while they are imported.
    config = pluginmanager.get_plugin("pytestconfig")
    if isinstance(config, pytest.Config) and any(word.partition("=")[0] == "--swarmlab" for word in unparsed_arguments(config)):
        isolate(config)


def unparsed_arguments(config: pytest.Config) -> list[str]:
    arguments = [*shlex.split(os.environ.get("PYTEST_ADDOPTS", "")), *map(str, config.invocation_params.args)]
    # With `pytest.main(plugins=...)`, the configuration file is not read yet.
    with suppress(ValueError, AttributeError):
        arguments += config.getini("addopts")
    return arguments


def isolate(config: pytest.Config) -> None:
    """Cuts Docker clients off from the user's engines. Each later call undoes what plugins and imported modules have set since."""
    from .isolation import Isolation

    if isolation in config.stash:
        config.stash[isolation].renew()
        return
    config.stash[isolation] = Isolation()
    # A program that calls `pytest.main` gets its environment back. Otherwise, `atexit` handlers are still part of the test run.
    if not is_main_program():
        config.add_cleanup(config.stash[isolation].close)


def is_main_program() -> bool:
    program = Path(sys.argv[0])
    return program.name in ("pytest", "py.test") or program.match("pytest/__main__.py") or "PYTEST_XDIST_WORKER" in os.environ


def pytest_load_initial_conftests(early_config: pytest.Config) -> None:
    """Runs after plugins such as pytest-env have set their variables, and before pytest imports `conftest.py`."""
    if early_config.known_args_namespace.swarmlab:
        isolate(early_config)


@pytest.hookimpl(tryfirst=True)
def pytest_configure(config: pytest.Config) -> None:
    if not config.getoption("--swarmlab"):
        return
    from .termination import Termination

    if config.getoption("--swarmlab-reuse"):
        if config.getoption("--swarmlab-rebuild"):
            raise pytest.UsageError("--swarmlab-rebuild cannot replace the lab of --swarmlab-reuse: run lab up --recreate --fresh")
        if config.getoption("numprocesses", None):
            raise pytest.UsageError("the workers of pytest-xdist cannot share the lab of --swarmlab-reuse: add -n0")
    isolate(config)
    handler = config.stash[termination] = Termination()
    config.add_cleanup(lambda: handler.close(process_exits=is_main_program()))


@pytest.hookimpl(hookwrapper=True)
def pytest_make_collect_report(collector: pytest.Collector) -> Generator[None, object, None]:
    """Runs after pytest has imported a test module or a `conftest.py`."""
    yield
    if collector.config.getoption("--swarmlab"):
        isolate(collector.config)


@pytest.hookimpl(tryfirst=True)
def pytest_sessionstart(session: pytest.Session) -> None:
    """Says which orchestrator decides on the results of the tests."""
    config = session.config
    reporter = config.pluginmanager.get_plugin("terminalreporter")
    if reporter is None or not config.getoption("--swarmlab"):
        return
    from .session import chosen_orchestrator, describe

    if not describe(config):
        return
    swarm = "Docker's Swarm mode" if chosen_orchestrator(config) == "engine" else "swarmd"
    is_faithful = config.getoption("--swarmlab-faithful") or describe(config).get("faithful")
    reporter.write_line(f"swarmlab: times are those of {swarm}{'' if is_faithful else ' with shorter timeouts'}")


@pytest.hookimpl(tryfirst=True)
def pytest_sessionfinish(session: pytest.Session, exitstatus: int) -> None:
    """After an interruption, stops the swarms that are being prepared before the fixtures are torn down."""
    handler = session.config.stash.get(termination, None)
    if handler and handler.pool and exitstatus == pytest.ExitCode.INTERRUPTED:
        handler.pool.cancel()


def scope(fixture_name: str, config: pytest.Config) -> Literal["function", "module", "session"]:
    fresh: str = config.getoption("--swarmlab-fresh")
    return "function" if fresh == "test" else "module" if fresh == "module" else "session"


@pytest.fixture(scope="session")
def swarmlab_pool(request: pytest.FixtureRequest) -> Iterator[Pool]:
    from .pool import Pool
    from .session import describe, lab_file, startup_of

    config = request.config
    path = lab_file(config)
    is_per_test = config.getoption("--swarmlab-fresh") == "test"
    spares = config.getoption("--swarmlab-spares")
    if spares is None:
        # A rewind is faster than a second set-up.
        spares = 0 if describe(config).get("savesMemory") else 1
    pool = Pool(path, max(0, spares) if is_per_test else 0, is_per_test, startup=startup_of(config))
    config.stash[termination].pool = pool
    yield pool
    pool.close()


@pytest.fixture(scope="session")
def _swarmlab_reused(request: pytest.FixtureRequest) -> Iterator[Swarm]:
    """The lab of --swarmlab-reuse."""
    from .session import announce, instance_of_user, lab_file, starting, startup_of
    from .swarm import Swarm

    with closing(Swarm(lab_file(request.config), instance_of_user())) as swarm:
        with starting(request, is_first=True):
            swarm.create(False, startup_of(request.config))
            announce(request.config, str(swarm.origin))
        yield swarm


@pytest.fixture(scope=scope)
def swarm(_swarmlab_swarm: Swarm) -> Swarm:
    """A Docker Swarm of real machines."""
    return _swarmlab_swarm


@pytest.fixture(autouse=True)
def _swarmlab_first(request: pytest.FixtureRequest) -> None:
    """Sets the swarm up before the test's other function-scoped fixtures, so that they reach it in their setup and teardown."""
    if "_swarmlab_swarm" in request.fixturenames:
        request.getfixturevalue("_swarmlab_swarm")


@pytest.fixture(scope=scope)
def _swarmlab_swarm(request: pytest.FixtureRequest) -> Iterator[Swarm]:
    """Takes a swarm, and points Docker clients at it. It has a private name because projects override `swarm`."""
    from .environment import applied

    reuses = request.config.getoption("--swarmlab-reuse")
    with nullcontext(request.getfixturevalue("_swarmlab_reused")) if reuses else from_pool(request) as swarm:
        request.config.stash[current] = swarm
        with applied(swarm.environment_changes):
            yield swarm
        del request.config.stash[current]


@contextmanager
def from_pool(request: pytest.FixtureRequest) -> Iterator[Swarm]:
    from .session import announce, later_tests, starting

    pool: Pool = request.getfixturevalue("swarmlab_pool")
    is_first = not pool.works
    with starting(request, is_first=is_first):
        swarm = pool.take(later_tests(request))
        if is_first:
            announce(request.config, str(swarm.origin))
    yield swarm
    if request.config.stash.get(kept, None) is swarm:
        pool.leave(swarm)
    else:
        pool.give_back(swarm)


# The newer `wrapper=True` would break every test run with the pluggy of Debian 12.
@pytest.hookimpl(hookwrapper=True, tryfirst=True)
def pytest_runtest_makereport(item: pytest.Item, call: pytest.CallInfo[None]) -> Generator[None, Result[pytest.TestReport], None]:
    """Masks secrets in the report of a failed test, and adds the state of the swarm."""
    report = (yield).get_result()
    # The teardown has already given the swarm back.
    swarm = item.config.stash.get(current, None) or item.stash.get(current, None)
    # The test itself may only use fixtures that use the swarm.
    if swarm is None or "swarm" not in getattr(item, "fixturenames", ()):
        return
    item.stash[current] = swarm
    if report.failed:
        mask_secrets(report, swarm, item.config)
        report.sections.append(("origin of the swarm", str(swarm.origin)))
    # The journals begin with the fixtures, which often deploy the service.
    start = item.stash.setdefault(started, call.start)
    if report.failed and report.when != "teardown":
        add_evidence(report, swarm, item.config, time.time() - start, call.start)


@pytest.hookimpl(hookwrapper=True, tryfirst=True)
def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter, config: pytest.Config) -> Generator[None, object, None]:
    """Names skipped steps. Keeps GitHub from taking the output of services in the reports for commands."""
    file = config.getoption("--swarmlab")
    token = os.urandom(16).hex() if file and os.environ.get("GITHUB_ACTIONS") == "true" else None
    if token:
        terminalreporter.write_line(f"\n::stop-commands::{token}")
    yield
    if token:
        terminalreporter.write_line(f"::{token}::")
    if not file or config.getoption("--swarmlab-steps"):
        return
    from .session import describe

    if count := describe(config).get("steps"):
        terminalreporter.write_line(f"swarmlab: skipped the {count} steps of {file}; --swarmlab-steps runs them before the tests")


def mask_secrets(report: pytest.TestReport, swarm: Swarm, config: pytest.Config) -> None:
    from .commands import CommandFailed
    from .masking import mask_report

    try:
        mask_report(report, swarm, config)
    except (CommandFailed, OSError) as error:
        report.sections.append(("swarm", f"secrets in this report are not masked: {error}"))


def add_evidence(report: pytest.TestReport, swarm: Swarm, config: pytest.Config, seconds: float, phase_start: float) -> None:
    from .commands import CommandFailed, with_pytest_options
    from .logs import lines_since

    artifacts = config.getoption("--swarmlab-artifacts")
    checkpoint = config.getoption("--swarmlab-on-failure") == "checkpoint"
    try:
        folder = swarm.evidence(report.nodeid, seconds, artifacts and str(config.invocation_params.dir / artifacts), checkpoint)
        summary = with_pytest_options((folder / "failure.txt").read_text())
        for log in sorted(folder.glob("services/*.log")):
            if lines := lines_since(phase_start, log.read_text()):
                report.sections.append((f"output of {log.stem} during the {report.when}", "\n".join(lines[-MAX_SERVICE_LINES:])))
        report.sections.append(("swarm", f"{summary}\n{(folder / 'swarm.txt').read_text()}"))
        report.sections += [
            (f"journal of {log.stem}", "\n".join(log.read_text().splitlines()[-20:])) for log in sorted(folder.glob("*.log"))
        ]
        if artifacts:
            (folder / "failure.txt").write_text(f"{summary}\n{report.longreprtext}\n")
    except (CommandFailed, OSError) as error:
        report.sections.append(("swarm", f"no evidence: {error}"))
    login = swarm.command("ssh", *(machine.name for machine in swarm.machines[:1]))
    commands = f"Log in: {shlex.join(login)}\nSee it: {shlex.join(swarm.command('open'))}\nRemove it: {shlex.join(swarm.command('down'))}"
    if config.getoption("--swarmlab-reuse"):
        report.sections.append(("the swarm stays up", commands))
    elif checkpoint or config.getoption("--swarmlab-keep"):
        config.stash[kept] = swarm
        report.sections.append(("the swarm remains until the next test run", commands))
