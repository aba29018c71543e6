import os
import tempfile
from collections.abc import Iterator
from pathlib import Path

import pytest
from docker_hub import DockerHub
from harness import sh


@pytest.fixture(scope="module", autouse=True)
def cache() -> Iterator[Path]:
    """A cache with the built images, but nothing that was pulled or loaded."""
    folder = Path(tempfile.mkdtemp(dir=os.environ["SWARMLAB_BED_FILES"]))
    (folder / "images").symlink_to(Path(os.environ["MACHINE_CACHE_PATH"]) / "images")
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("MACHINE_CACHE_PATH", str(folder))
        yield folder


@pytest.fixture(scope="module")
def hub() -> Iterator[DockerHub]:
    """Takes the place of Docker Hub. Only one command sees the variable."""
    server = DockerHub()
    sh(f"SWARMLAB_REGISTRY_UPSTREAM={server.url} machine registry logout")
    yield server
    sh("SWARMLAB_REGISTRY_UPSTREAM= machine registry logout")
    server.shutdown()
