import os
from collections.abc import Iterator
from pathlib import Path

import pytest


@pytest.fixture(autouse=True)
def project(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    """Gives a test the current folder `shop`. No machine and no instance may remain afterwards."""
    store = Path(os.environ["MACHINE_STORAGE_PATH"])
    (tmp_path / "shop").mkdir()
    monkeypatch.chdir(tmp_path / "shop")
    yield
    assert [*store.glob("machines/*"), *store.glob("instances/*")] == []
