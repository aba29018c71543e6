"""The lab of a test run: its settings, which follow from pytest's options, and the output of its start."""

import json
import shutil
from collections.abc import Iterator
from contextlib import contextmanager, nullcontext, suppress
from pathlib import Path
from typing import Any

import pytest

from .commands import CommandFailed, run
from .environment import of_user
from .startup import Startup

description = pytest.StashKey[dict[str, Any]]()


def describe(config: pytest.Config) -> dict[str, Any]:
    """Returns what `lab validate` says about the lab file; nothing if that fails, which the fixture reports."""
    file = config.getoption("--swarmlab")
    if description not in config.stash:
        config.stash[description] = {}
        if file:
            with suppress(CommandFailed, OSError):
                config.stash[description] = json.loads(
                    run("lab", "validate", "--file-only", "--format", "json", str(config.invocation_params.dir / file))
                )
    return config.stash[description]


def chosen_orchestrator(config: pytest.Config) -> str | None:
    name: str | None = config.getoption("--swarmlab-orchestrator")
    if not name and config.getoption("--swarmlab-reuse"):
        with suppress(CommandFailed, OSError):
            for lab in json.loads(run("lab", "ls", "--format=json")):
                if lab["name"] == describe(config).get("name") and lab.get("instance", "") == instance_of_user():
                    name = lab["orchestrator"]
    return name or describe(config).get("testOrchestrator")


def instance_of_user() -> str:
    return of_user().get("LAB_INSTANCE", "")


def lab_file(config: pytest.Config) -> Path:
    """Returns the absolute path of the lab file, because tests may change the current directory. Fails the test if it is unusable."""
    file = config.getoption("--swarmlab")
    if not file:
        pytest.fail("the fixture `swarm` needs machines: name a lab file with --swarmlab FILE", pytrace=False)
    if not shutil.which("lab"):
        pytest.fail("the fixture `swarm` needs the program lab: install the package swarmlab, or add its folder to PATH", pytrace=False)
    path: Path = (config.invocation_params.dir / file).resolve()
    try:
        run("lab", "validate", "--file-only", str(path))
    except CommandFailed as error:
        raise pytest.fail.Exception(str(error), pytrace=False) from None
    return path


def startup_of(config: pytest.Config) -> Startup:
    options = [f"--allow={target}" for target in config.getoption("--swarmlab-allow") or ["none"]]
    if config.getoption("--swarmlab-faithful"):
        options.append("--faithful")
    if orchestrator := chosen_orchestrator(config):
        options.append(f"--orchestrator={orchestrator}")
    return Startup(
        options,
        runs_steps=config.getoption("--swarmlab-steps"),
        ignores_cache=config.getoption("--swarmlab-rebuild"),
        progress=(lambda line: announce(config, line)) if config.getoption("verbose") >= 0 else None,
    )


def announce(config: pytest.Config, line: str) -> None:
    """Prints a line while output is not captured. The workers of pytest-xdist have no terminal."""
    if reporter := config.pluginmanager.get_plugin("terminalreporter"):
        reporter.write_line(f"swarmlab: {line}")
        reporter.flush()


@contextmanager
def starting(request: pytest.FixtureRequest, *, is_first: bool) -> Iterator[None]:
    """Turns an error of `lab` into a failure of the test. The first swarm shows its progress, and ends the run if it fails."""
    capture = request.config.pluginmanager.get_plugin("capturemanager")
    try:
        with capture.global_and_fixture_disabled() if capture and is_first else nullcontext():
            yield
    except CommandFailed as error:
        if is_first:
            request.session.shouldfail = "the lab does not come up"
        raise pytest.fail.Exception(str(error), pytrace=False) from None


def later_tests(request: pytest.FixtureRequest) -> int:
    """Returns the number of tests after the current one that need a swarm."""
    items = request.session.items
    if request.node not in items:
        return 0
    return sum("_swarmlab_swarm" in getattr(item, "fixturenames", ()) for item in items[items.index(request.node) + 1 :])
