import os

import pytest


@pytest.fixture(autouse=True)
def outside_of_make(monkeypatch: pytest.MonkeyPatch) -> None:
    """Keeps the choices of the surrounding `make test` from the commands under test."""
    for name in list(os.environ):
        if name.startswith(("MAKE", "GIT_", "GITHUB_", "SWARMLAB_FIRST_SEED")):
            monkeypatch.delenv(name)
