"""Reversible changes to this process's environment."""

import json
import os
from collections.abc import Iterator, Mapping
from contextlib import contextmanager

Changes = Mapping[str, str | None]
"""Values by the names of variables. None removes a variable."""

Layer = dict[str, tuple[str | None, str | None]]
"""The old and the new value of each changed variable."""

LAYERS = "PYTEST_SWARMLAB_CHANGES"
"""The variable that passes the changes on to child processes, so that the workers of pytest-xdist know the user's environment, too."""

_layers: list[Layer] = json.loads(os.environ.get(LAYERS, "[]"))


class UserEnvironment(dict[str, str]):
    """The environment as it is without the plugin. Only the plugin's own commands get it."""


def changed(changes: Changes) -> dict[str, str]:
    """Returns this process's environment with some changes."""
    return {name: value for name, value in {**os.environ, **changes}.items() if value is not None}


def of_user() -> UserEnvironment:
    """Returns the environment without the plugin's changes. Values that a test has set since then stay."""
    values: dict[str, str | None] = {**os.environ, LAYERS: None}
    for layer in reversed(_layers):
        for name, (old, new) in layer.items():
            if values.get(name) == new:
                values[name] = old
    return UserEnvironment({name: value for name, value in values.items() if value is not None})


def applied_value(name: str) -> str | None:
    """Returns the value that the plugin last gave to a variable, even if a test has changed it since."""
    return next((layer[name][1] for layer in reversed(_layers) if name in layer), None)


@contextmanager
def applied(changes: Changes) -> Iterator[None]:
    """Changes this process's environment for a block."""
    layer: Layer = {name: (os.environ.get(name), value) for name, value in changes.items()}
    _layers.append(layer)
    _apply(changes)
    try:
        yield
    finally:
        _layers.pop()
        _apply({name: old for name, (old, _) in layer.items()})


def _apply(changes: Changes) -> None:
    for name, value in {**changes, LAYERS: json.dumps(_layers) if _layers else None}.items():
        if value is None:
            os.environ.pop(name, None)
        else:
            os.environ[name] = value
