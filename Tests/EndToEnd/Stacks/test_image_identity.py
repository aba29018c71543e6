"""An engine with containerd's image store gives an image a new ID on every build. A machine plays that engine."""

import re
from collections.abc import Iterator
from pathlib import Path

import pytest
from harness import on, sh


@pytest.fixture
def builder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("LAB_INSTANCE", "identity")
    Path("daemon.json").write_text('{"features": {"containerd-snapshotter": true}}')
    Path("lab.yaml").write_text("{name: identity, machines: {m1: {role: none}}}")
    sh("lab up --light; machine create --light --orchestrator engine --provision-file daemon.json:/etc/docker/daemon.json builder")
    for name, value in re.findall(r'export (\w+)="(.*)"', sh("machine env --shell bash builder")):
        monkeypatch.setenv(name, value)
    monkeypatch.setenv("LAB_IMAGE_ENGINE", sh("machine url builder"))
    yield
    sh("lab down; machine rm -y builder")


def build(command: str) -> str:
    dockerfile = f"FROM scratch\\nCOPY file /\\nEXPOSE 80\\nHEALTHCHECK --interval=5s CMD true\\nCMD {command}\\n"
    on("builder", f"mkdir -p app; cd app; echo 1 >file; printf '{dockerfile}' >Dockerfile; docker build -q --tag app:dev .")
    return on("builder", "docker image inspect --format '{{.Id}}' app:dev")


@pytest.mark.usefixtures("builder")
def test_an_image_changes_with_its_content_and_not_with_its_id() -> None:
    first = build("one")
    assert "Loaded app:dev" in sh("lab load --lab identity app:dev")
    assert build("one") != first
    assert "app:dev has not changed" in sh("lab load --lab identity app:dev")
    build("two")
    assert "Loaded app:dev" in sh("lab load --lab identity app:dev")
