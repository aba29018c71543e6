"""The environment of this process. During a test it leads to the test's swarm, whatever engine the user's shell has chosen."""

import os
from collections.abc import Iterator, Mapping
from contextlib import contextmanager

Changes = Mapping[str, str | None]
"""Values by the names of variables. None removes a variable."""

_replaced: dict[str, str | None] = {}


def changed(changes: Changes) -> dict[str, str]:
    """Returns this process's environment with some changes."""
    return {name: value for name, value in {**os.environ, **changes}.items() if value is not None}


def of_user() -> dict[str, str]:
    """Returns the environment as it is outside of tests. The plugin needs it to find all swarms."""
    return changed(_replaced)


@contextmanager
def applied(changes: Changes) -> Iterator[None]:
    """Changes this process's environment for a block."""
    former = {name: os.environ.get(name) for name in changes}
    _replaced.update(former)
    _apply(changes)
    try:
        yield
    finally:
        _apply(former)
        _replaced.clear()


def _apply(changes: Changes) -> None:
    for name, value in changes.items():
        if value is None:
            os.environ.pop(name, None)
        else:
            os.environ[name] = value
