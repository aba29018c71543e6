"""The guest system is an ordinary Debian."""

from pathlib import Path

import pytest
from harness import on, sh

LINES = (Path(__file__).parent / "packages.txt").read_text().splitlines()
COMMANDS = dict(line.split(": ", 1) for line in LINES if not line.startswith("#"))


@pytest.mark.usefixtures("server")
def test_packages_are_whole_and_run() -> None:
    sh("machine create --memory 2048 n1; machine ssh n1 sudo tee /etc/apt/sources.list <sources.list")
    # The host boots the kernel, and its modules are unpacked.
    assert on("n1", "sudo dpkg --verify | grep ^missing | grep -Ev '/boot/vmlinuz|\\.ko\\.xz$' || :") == ""
    on("n1", f"sudo apt-get update; sudo DEBIAN_FRONTEND=noninteractive apt-get install -y {' '.join(COMMANDS)} </dev/null")
    sh("machine restart n1")
    on("n1", "systemctl is-system-running --wait || :")
    results = {name: on("n1", f"({command}) </dev/null 2>&1 && echo works || :") for name, command in COMMANDS.items()}
    assert {name: output for name, output in results.items() if not output.endswith("works")} == {}
