"""Gives the tests disks that can become full, and each of them a folder."""

from collections.abc import Iterator
from pathlib import Path

import pytest
from failures import STORE, mount_disks
from harness import sh
from life import leftovers


@pytest.fixture(scope="session", autouse=True)
def disks() -> None:
    mount_disks()


@pytest.fixture(autouse=True)
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    monkeypatch.chdir(tmp_path)
    # Only --light chooses light machines.
    monkeypatch.delenv("MACHINE_LIGHT", raising=False)
    yield
    for lab in STORE.glob("labs/*.json"):
        sh(f"lab down {lab.stem}")
    assert leftovers() == []
