"""Labs that resume from the cache. HITS is the number of starts in a row, and KILLS that of interruptions."""

import json
import os
import random
import sys
import time
from collections.abc import Iterator
from pathlib import Path

import pytest
from harness import on, sh

LAB = """
name: cached
standIns: true
defaults: {memory: 512}
managers: 1
workers: 1
setup:
  - {on: worker-1, run: "cat /proc/sys/kernel/random/uuid | tee built", capture: {built: "(.+)"}}
  - {on: host, run: "scp -F $LAB_SSH_CONFIG role/file manager-1:", sources: [role/]}
  - {deploy: compose.yaml}
steps:
  - {on: worker-1, run: "test ! -e dirt; touch dirt; sync; cat built", expect: {stdout: {contains: "${built}"}}}
  - {expect: {http: {url: "http://${machine.worker-1.ip}:8080", status: 200}}}
"""
STACK = """
name: shop
services: {web: {image: nginx, ports: ["8080:80"], secrets: [key, token], environment: {A: a, B: b, C: c}}}
secrets: {key: {file: key}, token: {file: token}}
"""
SMALL = "name: small\nmachines: {one: {role: none, memory: 512, disks: [1G], networks: [10.7.0.0/24]}}\n"
VOLUMES = "ls /var/lib/libvirt/images/swarmlab | grep = || :"


@pytest.fixture(scope="module", autouse=True)
def no_shared_images() -> Iterator[None]:
    """Hides the images that other tiers load for all labs meanwhile, because they are part of every cache key."""
    sh('mkdir -p "$MACHINE_CACHE_PATH/loaded"; mount -t tmpfs tmpfs "$MACHINE_CACHE_PATH/loaded"')
    yield
    sh('umount --lazy "$MACHINE_CACHE_PATH/loaded"')


@pytest.fixture(autouse=True)
def empty_cache(monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    """Emptying the cache must leave nothing of it."""
    monkeypatch.setenv("MACHINE_LIGHT", "0")
    sh("machine image rm labs")
    yield
    sh("lab down lab.yaml; machine image rm labs")
    assert sh(VOLUMES) == ""
    assert sh("cd $MACHINE_STORAGE_PATH; ls -d parked/* instances/* labs/* loaded/* 2>/dev/null || :") == ""


def entries() -> list[str]:
    return sh("machine image ls | awk '$1 == \"lab\" { print $2 }'").split()


def age(days: int) -> None:
    (file,) = Path(os.environ["MACHINE_STORAGE_PATH"]).glob("parked/*/entry.json")
    note = json.loads(file.read_text())
    note["built"] -= days * 86400
    file.write_text(json.dumps(note))


def test_each_run_starts_from_the_set_up_and_an_edit_repeats_only_its_steps() -> None:
    Path("lab.yaml").write_text(LAB)
    Path("compose.yaml").write_text(STACK)
    sh("mkdir role; echo one | tee role/file key token; lab up lab.yaml")
    built = on("worker-1", "cat built")
    volumes = len(sh(VOLUMES).split())
    on("worker-1", "echo canary-of-the-user >dirt; sync")
    sh("lab checkpoint lab.yaml mine; machine regenerate-certs -f worker-1; lab down lab.yaml")
    assert len(sh(VOLUMES).split()) == volumes - 2, "only the layers in use went"
    sh("grep -rlF canary-of-the-user /var/lib/libvirt/images/swarmlab/*=* $MACHINE_STORAGE_PATH/parked", status=1)
    assert sh("machine ls -q; setsid --wait virsh -q 'list --all; net-list --all'") == ""

    for _ in range(int(os.environ.get("HITS", "2"))):
        assert "from the cache, after step 3 of its set-up; it was built" in sh("lab run lab.yaml")
    assert len(entries()) == 1

    # The host's clock cannot move, so the machines make the jump of six days just after they have resumed.
    age(days=6)
    assert "it was built 6 days ago" in sh("lab up lab.yaml")
    sh("lab exec lab.yaml -- sudo date --set=+6days")
    on("manager-1", "docker service create --quiet --mode global --name later busybox sleep 1d")
    sh("docker $(machine config worker-1) ps | grep later; lab down lab.yaml")

    output = sh("echo two >role/file; lab up lab.yaml")
    assert "after step 1 of its set-up" in output and "role/, role/file have changed" in output, output
    assert (on("worker-1", "cat built"), on("manager-1", "cat file")) == (built, "two")
    assert abs(int(on("manager-1", "date +%s")) - time.time()) < 10
    assert on("manager-1", "ssh worker-1 hostname") == "worker-1"
    assert "mine" not in sh("lab checkpoints lab.yaml")
    sh("docker $(machine config worker-1) version")


def test_undoing_an_edit_is_a_hit() -> None:
    def start(version: str) -> tuple[str, str]:
        Path("lab.yaml").write_text(SMALL + f"setup: [{{on: one, run: 'echo {version} $RANDOM$RANDOM >>built'}}]\n")
        origin = json.loads(sh("lab up lab.yaml --format json 2>/dev/null"))
        built = on("one", "cat built")
        sh("lab down lab.yaml")
        return f"{origin['origin']} {origin['setupSteps']}", built

    starts = [start(version) for version in ("a", "b", "a", "b")]
    assert [origin for origin, _ in starts] == ["new 1", "cache 1", "cache 0", "cache 0"]
    assert [built for _, built in starts[2:]] == [built for _, built in starts[:2]]
    assert "ago: in step 1 of the set-up, its text has changed" in sh("lab cache")
    sh("lab cache rm small")
    assert entries() == []


def test_pytest_rewinds_to_the_snapshot_of_the_cache() -> None:
    Path("lab.yaml").write_text(SMALL + "setup: [{on: one, run: touch prepared}]\n")
    test = "(swarm): swarm['one'].succeed('test -e prepared; test ! -e dirt; touch dirt')\n"
    Path("test_it.py").write_text(f"def test_first{test}def test_second{test}")
    run = f"{sys.executable} -m pytest -p pytest_swarmlab.plugin --swarmlab lab.yaml"
    assert "cluster built from scratch" in sh(run)
    output = sh(run)
    assert "cluster resumed from the cache" in output
    assert "saving" not in output
    assert "cluster built from scratch" in sh(f"{run} --swarmlab-rebuild")
    assert len(entries()) == 1


def test_parked_machines_leave_their_names_and_addresses_to_others() -> None:
    Path("lab.yaml").write_text(SMALL)
    sh("lab up lab.yaml")
    built = on("one", "cat /proc/sys/kernel/random/boot_id; ip -brief -4 address show eth1")
    sh("lab down lab.yaml; machine create --libvirt-memory 512 one; machine rm -y one")
    assert "Resuming" in sh("lab up lab.yaml")
    assert on("one", "cat /proc/sys/kernel/random/boot_id; ip -brief -4 address show eth1") == built
    sh("machine restart one; lab down lab.yaml; machine create --libvirt-memory 512 other")
    assert "its entry does not resume: the address 192.168.99.100 is reserved" in sh("lab up lab.yaml")
    assert sh("machine ip other one").split() == ["192.168.99.100", "192.168.99.101"]
    on("other", "true")
    sh("machine rm -y other; LAB_CACHE_SIZE=1M lab down lab.yaml")
    assert entries() == []


def test_instances_resume_at_once() -> None:
    Path("lab.yaml").write_text(SMALL + "steps: [{on: one, run: 'test ! -e dirt; touch dirt'}]\n")
    both = "lab run --instance a lab.yaml & first=$!; lab run --instance b lab.yaml; wait $first"
    sh(both)
    assert sh(both).count("Resuming") == 2


def test_a_kill_on_the_way_into_the_cache_or_out_of_it_loses_only_the_entry() -> None:
    seed = random.randrange(10_000)
    print(f"seed {seed}")
    dice = random.Random(seed)
    Path("lab.yaml").write_text(SMALL + "setup: [{on: one, run: touch prepared}]\n")
    sh("lab up lab.yaml")
    for number in range(int(os.environ.get("KILLS", "4"))):
        on("one", "touch dirt; sync")
        kill = f"timeout --foreground -s KILL {dice.uniform(0.1, 2):.2f}"
        sh(f"{kill} lab down lab.yaml || :; lab down lab.yaml" if number % 2 else f"lab down lab.yaml; {kill} lab up lab.yaml || :")
        sh("lab up lab.yaml")
        assert on("one", "ls") == "prepared"
