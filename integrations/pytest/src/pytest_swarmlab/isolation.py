"""Keeps Docker clients in this process, and in its children, away from the user's engines."""

import os
import subprocess
import sys
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from functools import wraps
from pathlib import Path
from typing import Any
from unittest import mock

from . import client_config, environment
from .folders import Folder

NO_ENGINE = "use-the-swarm-fixture"
"""The name of a socket and of a context that do not exist. Clients show it in their errors."""

ENGINE_VARIABLES = ("DOCKER_HOST", "DOCKER_TLS_VERIFY", "DOCKER_CERT_PATH", "DOCKER_CONTEXT", "DOCKER_CONFIG")
"""The variables that lead a client to the test's swarm, or to no engine."""

OTHER_TARGETS = (
    "DOCKER_MACHINE_NAME",
    "DOCKER_TLS",
    "BUILDX_BUILDER",
    "BUILDX_CONFIG",
    "BUILDKIT_HOST",
    "CONTAINER_HOST",
    "CONTAINER_CONNECTION",
    "TESTCONTAINERS_HOST_OVERRIDE",
    "ANSIBLE_INVENTORY",
    "BASH_ENV",
)
"""The other variables that can lead a client to one of the user's servers. They include those of `LabEnvironment` in `lab`."""


class Isolation:
    """While this is open, Docker clients reach no engine, unless the fixture `swarm` selects one."""

    def __init__(self) -> None:
        user = environment.of_user()
        self._undo = ExitStack()
        config = Folder()
        self._undo.callback(config.cleanup)
        client_config.copy_without_engines(user, Path(config.name), current_context=NO_ENGINE)
        self._changes: environment.Changes = {
            **dict.fromkeys(ENGINE_VARIABLES + OTHER_TARGETS),
            "DOCKER_HOST": f"unix:///nonexistent/{NO_ENGINE}.sock",
            "DOCKER_CONTEXT": NO_ENGINE,
            "DOCKER_CONFIG": config.name,
        }
        self._undo.enter_context(environment.applied({**self._changes, "LAB_IMAGE_ENGINE": client_config.image_engine(user)}))
        self._undo.enter_context(_refusing_connections(client_config.local_sockets(user)))
        self._undo.enter_context(_completing_environments())

    def renew(self) -> None:
        """Resets the variables that other code has set meanwhile, for example from a `.env` file."""
        if any(os.environ.get(name) != value for name, value in self._changes.items()):
            self._undo.enter_context(environment.applied(self._changes))

    def close(self) -> None:
        self._undo.close()


@contextmanager
def _refusing_connections(sockets: list[str]) -> Iterator[None]:
    """Blocks Unix sockets in this process, for clients that ignore the environment, such as `docker.APIClient()`."""
    blocked = {os.path.realpath(path) for path in sockets}

    def audit(event: str, arguments: tuple[Any, ...]) -> None:
        if event != "socket.connect" or not isinstance(arguments[1], str | bytes):
            return
        path = os.fsdecode(arguments[1])
        # Abstract sockets start with a null byte, and have no path.
        if "\0" not in path and os.path.realpath(path) in blocked:
            raise PermissionError(f"--swarmlab blocks {path}, which is your own engine: use `swarm.docker` or `docker.from_env()`")

    sys.addaudithook(audit)
    try:
        yield
    finally:
        # Python cannot remove an audit hook.
        blocked.clear()


@contextmanager
def _completing_environments() -> Iterator[None]:
    """Selects the engine for a subprocess whose environment names none, as with `env={"TAG": "1"}`. It would use the user's context."""
    start = subprocess.Popen.__init__

    @wraps(start)
    def start_isolated(process: subprocess.Popen[Any], *arguments: Any, **options: Any) -> None:
        given = options.get("env")
        variables = {os.fsdecode(name): value for name, value in (os.environ if given is None else given).items()}
        if not isinstance(given, environment.UserEnvironment) and not variables.get("DOCKER_HOST"):
            selected = {name: value for name in ENGINE_VARIABLES if (value := environment.applied_value(name))}
            options["env"] = {**variables, **selected}
        start(process, *arguments, **options)

    with mock.patch.object(subprocess.Popen, "__init__", start_isolated):
        yield
