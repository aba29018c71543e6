import os
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path

import pytest
from harness import sh


@pytest.fixture(autouse=True)
def project(monkeypatch: pytest.MonkeyPatch) -> Iterator[Path]:
    """The current folder of a test. Its labs and machines are removed afterwards, and must leave nothing in libvirt."""
    folder = Path(tempfile.mkdtemp(dir=os.environ["SWARMLAB_BED_FILES"]))
    monkeypatch.chdir(folder)
    yield folder
    sh("[ ! -e lab.yaml ] || lab down lab.yaml || :; machine ls -q | xargs -r machine rm -y")
    # In a terminal, virsh would start polkit's agent, which complains.
    virsh = "setsid --wait virsh -q"
    assert (
        sh(f"{virsh} list --all; {virsh} -c lxc:///system list --all; {virsh} net-list --all; pgrep -af 'machine .* [s]hare ' || :") == ""
    )


@pytest.fixture
def server(project: Path) -> Iterator[int]:
    """The port of a web server with the current folder. Debian's packages are in `mirror`, and `sources.list` names them."""
    (project / "mirror").symlink_to(os.environ["TEST_MIRROR"])
    command = [sys.executable, "-u", "-m", "http.server", "0"]
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True) as process:
        assert process.stdout
        port = int(process.stdout.readline().split(" port ")[1].split()[0])
        (project / "sources.list").write_text(f"deb [trusted=yes] http://192.168.99.1:{port}/mirror ./\n")
        yield port
        process.terminate()
