"""Light machines that end during their first start."""

from collections.abc import Iterator
from pathlib import Path

import pytest
from harness import on, sh

#: Kills process 1 of the machine m1 when its first start has begun, as often as the file `deaths` has lines.
KILLER = """#!/bin/sh
cd {folder}
[ "$1 $2" = 'm1 started' ] && [ -s deaths ] || exit 0
sed -i 1d deaths
supervisor=$(sed -n "s/^<domain .* id='\\([0-9]*\\)'.*/\\1/p")
for _ in $(seq 1000); do [ -e /var/lib/libvirt/images/swarmlab/m1.container/root ] || sleep 0.01; done
pkill -KILL --parent "$supervisor"
"""


@pytest.fixture
def deaths(project: Path) -> Iterator[Path]:
    hook = Path("/etc/libvirt/hooks/lxc")
    hook.parent.mkdir(exist_ok=True)
    hook.write_text(KILLER.format(folder=project))
    hook.chmod(0o755)
    # libvirt looks for hooks only when it starts or reloads.
    sh("kill -HUP $(cat /run/libvirtd.pid)")
    yield project / "deaths"
    hook.unlink()
    sh("kill -HUP $(cat /run/libvirtd.pid)")


def test_a_killed_machine_names_libvirts_log_and_the_next_attempt_has_its_layer(deaths: Path) -> None:
    Path("lab.yaml").write_text("{name: twice, machines: {m1: {role: none, provision: {run: 'echo layer >/etc/mark'}}}}")
    # The machine that prepares the layer has the same name.
    sh("export LAB_CACHE_SIZE=0; lab up; lab down")
    deaths.write_text("death\n" * 5)
    assert "/var/log/libvirt/lxc/m1.log" in sh("lab up", fails=True)
    deaths.write_text("")
    sh("lab up")
    assert on("m1", "cat /etc/mark; docker info --format '{{.Name}}'") == "layer\nm1"
