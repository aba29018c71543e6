"""Gives each test a project whose `.env` names production, and a shell whose variables and Docker context lead there."""

import os
import shutil
from collections.abc import Iterator
from pathlib import Path

import pytest
from harness import sh
from production import ENGINE, OFFICE, Production, running


@pytest.fixture(scope="session")
def world() -> Iterator[Production]:
    with running() as production:
        yield production


@pytest.fixture(autouse=True)
def production(world: Production, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Production]:
    shutil.copytree(Path(__file__).parent / "shop", tmp_path / "shop")
    monkeypatch.chdir(tmp_path / "shop")
    monkeypatch.setenv("DOCKER_CONFIG", str(tmp_path / "docker"))
    sh(f"docker context create production --docker host=tcp://{OFFICE}:{ENGINE} && docker context use production")
    monkeypatch.setenv("DOCKER_HOST", f"tcp://{OFFICE}:{ENGINE}")
    monkeypatch.setenv("DEPLOY_TOKEN", "canary-of-the-shell")
    # The host itself would ask the office's name server for Docker Hub.
    monkeypatch.setenv("SWARMLAB_REGISTRY_UPSTREAM", "http://127.0.0.1:9")
    world.take()
    yield world
    store = Path(os.environ["MACHINE_STORAGE_PATH"])
    for lab in store.glob("labs/*.json"):
        sh(f"lab down {lab.stem}")
    assert [*store.glob("machines/*"), *store.glob("instances/*/machines/*"), *store.glob("**/closed/*")] == []
    assert "swarmlab" not in sh("nft list tables")
    sh("pgrep -f 'machine .*[g]uard'", fails=True)
