"""Packages, files and scripts of new machines."""

import json
from pathlib import Path

import pytest
from harness import on, sh

LAB = """
name: provisioned
defaults:
  role: none
  provision:
    files: [sources.list:/etc/apt/sources.list, site:/var/www/html]
    packages: apache2
    run: |
      touch /etc/stamp
      echo '10.9.9.9 database' >>/etc/hosts
      echo '{"log-driver": "local"}' >/etc/docker/daemon.json
      echo 'tmpfs /mnt/scratch tmpfs size=8m 0 0' >>/etc/fstab
      printf '#!/bin/sh\\ntouch /etc/booted\\n' >/etc/rc.local; chmod +x /etc/rc.local
machines: {m1: , m2: }
"""


def layers() -> list[str]:
    return sh("machine image ls | awk '$1 == \"layer\" { print $2 }'").split()


@pytest.mark.usefixtures("server")
def test_provisioning_runs_once_and_leaves_each_machine_its_identity() -> None:
    before = layers()
    sh("mkdir site; echo mine >site/page.html")
    Path("lab.yaml").write_text(LAB)
    assert sh("lab up lab.yaml").count("Installing apache2") == 1
    stamp = on("m1", "stat -c %y /etc/stamp")
    assert on("m2", "stat -c %y /etc/stamp") == stamp
    assert sh("curl -sS --retry 30 --retry-delay 1 --retry-all-errors $(machine ip m2)/page.html") == "mine"
    on("m2", "getent hosts database; findmnt /mnt/scratch; test -e /etc/booted; docker buildx version")
    assert on("m2", "docker info --format '{{.LoggingDriver}} {{len .RegistryConfig.Mirrors}}'") == "local 1"
    identity = "hostname -i; cat /etc/machine-id /etc/ssh/*.pub /etc/docker/server.pem .ssh/authorized_keys; docker info --format '{{.ID}}'"
    first, second = (set(on(name, identity).splitlines()) for name in ["m1", "m2"])
    assert len(first - second) >= 6
    (layer,) = set(layers()) - set(before)
    assert sh(f"find /var/lib/libvirt/images/swarmlab/layer-{layer}.files -name 'ssh_host_*' -o -name server-key.pem") == ""

    sh("lab down lab.yaml")
    assert "Installing" not in sh("lab up lab.yaml")
    sh(f"machine image rm {layer}; machine restart m1")
    assert on("m1", "stat -c %y /etc/stamp") == stamp


def test_a_download_is_repeated_for_each_new_machine(server: int) -> None:
    script = f"curl -fsS -o /srv/release 192.168.99.1:{server}/release --referer https://example.org"
    Path("lab.yaml").write_text(f"{{name: download, machines: {{m1: {{role: none, provision: {{run: '{script}'}}}}}}}}")
    for release in ("good", "broken"):
        Path("release").write_text(release)
        sh("lab down lab.yaml; lab up")
        assert on("m1", "cat /srv/release") == release


def stamp_after(command: str) -> str:
    sh(f"lab down lab.yaml; {command}")
    return on("m1", "stat -c %y /etc/stamp")


def test_fresh_builds_each_layer_once_and_later_runs_use_it() -> None:
    Path("lab.yaml").write_text("{name: fresh, defaults: {role: none, provision: {run: touch /etc/stamp}}, machines: {m1: , m2: }}")
    first = stamp_after("lab up")
    count = len(layers())
    sh("lab down")
    assert sh("lab up --fresh").count("Preparing layer") == 1
    second = on("m1", "stat -c %y /etc/stamp")
    assert first != second == on("m2", "stat -c %y /etc/stamp")
    assert stamp_after("lab up") == second
    assert len(layers()) == count


def test_fresh_applies_to_the_machines_that_steps_create() -> None:
    Path("script.sh").write_text("touch /etc/of-a-step")
    step = "{on: host, run: 'machine create --provision-script script.sh m1 && machine ssh m1 stat -c %y /etc/of-a-step >>stamps'}"
    Path("lab.yaml").write_text(f"{{name: steps, machines: {{m1: {{role: none, create: steps}}}}, steps: [{step}]}}")
    sh("lab run; lab run --fresh")
    assert len(set(Path("stamps").read_text().splitlines())) == 2


def test_a_layer_expires_after_seven_days() -> None:
    before = set(layers())
    Path("lab.yaml").write_text("{name: expiring, machines: {m1: {role: none, provision: {run: 'touch /etc/stamp /etc/expiring'}}}}")
    first = stamp_after("lab up")
    (layer,) = set(layers()) - before
    file = Path(f"/var/lib/libvirt/images/swarmlab/layer-{layer}.json")

    def age(days: int) -> None:
        note = json.loads(file.read_text())
        note["created"] -= days * 86400
        file.write_text(json.dumps(note))
        sh("virsh pool-refresh swarmlab")

    age(6)
    assert stamp_after("lab up") == first
    age(2)
    Path("script.sh").write_text("touch /etc/stamp /etc/expiring")
    sh("machine create --provision-script script.sh other")
    assert on("other", "stat -c %y /etc/stamp") != first
    assert layer not in layers()
    sh("machine restart m1")
    assert on("m1", "stat -c %y /etc/stamp") == first


@pytest.mark.parametrize(
    ("script", "message"),
    [
        ("echo the reason; false; echo more", "exit status 1: the reason"),
        ("cp /missing /etc", "No such file"),
    ],
)
def test_a_failing_script_leaves_nothing(script: str, message: str) -> None:
    before = layers()
    Path("script.sh").write_text(script)
    assert message in sh("machine create --provision-script script.sh n1", fails=True)
    assert sh("machine ls -q") == ""
    assert layers() == before
