import os
from collections.abc import Iterator
from pathlib import Path

import pytest
from harness import sh


@pytest.fixture(autouse=True)
def project(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    """Gives a test the current folder `shop`. No machine and no instance may remain outside of the cache."""
    store = Path(os.environ["MACHINE_STORAGE_PATH"])
    (tmp_path / "shop").mkdir()
    monkeypatch.chdir(tmp_path / "shop")
    yield
    sh("machine image rm labs")
    assert [*store.glob("machines/*"), *store.glob("instances/*")] == []
