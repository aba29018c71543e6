import os
import tempfile
from collections.abc import Iterator
from pathlib import Path

import pytest
from harness import sh
from publisher import INSTALL_URL, URL, Publisher, publishing


@pytest.fixture(autouse=True)
def publisher(monkeypatch: pytest.MonkeyPatch) -> Iterator[Publisher]:
    """The publishers of the images. A test has a folder and a cache of its own, and must leave nothing in libvirt."""
    folder = Path(tempfile.mkdtemp(dir=os.environ["SWARMLAB_BED_FILES"]))
    monkeypatch.chdir(folder)
    # Users' caches must not get these images under the names of real ones.
    sh("mkdir cache; ln -s $MACHINE_CACHE_PATH/images cache/; cp $MACHINE_CACHE_PATH/acceleration.json cache/ || :")
    monkeypatch.setenv("MACHINE_CACHE_PATH", str(folder / "cache"))
    monkeypatch.setenv("MACHINE_LIGHT", "0")
    monkeypatch.setenv("SWARMLAB_SYSTEM_MIRROR", URL)
    monkeypatch.setenv("MACHINE_DOCKER_INSTALL_URL", INSTALL_URL)
    monkeypatch.setenv("PATH", f"{os.environ['ANSIBLE']}:{os.environ['PATH']}")
    with publishing() as server:
        yield server
    sh("[ ! -e lab.yaml ] || lab down lab.yaml || :; machine ls -q | xargs -r machine rm -y")
    sh("machine image ls | awk '$1 == \"system\" { print $2 }' | xargs -r machine image rm")
    # In a terminal, virsh would start polkit's agent, which complains.
    assert sh("setsid --wait virsh -q 'list --all; net-list --all'") == ""
    assert sh("setsid --wait virsh -q vol-list swarmlab 2>/dev/null | grep -E 'seed|layer|~' || :") == ""
