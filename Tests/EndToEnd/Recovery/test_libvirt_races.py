"""Races and lost replies in libvirt, reproduced by injection."""

import os
import tempfile
from pathlib import Path

import failures
import pytest
from failures import POOL
from harness import on, sh
from life import checkpoints, leftovers

LAB = "name: life\nstandIns: true\nmachines: {m1: {role: none}}\n"


def test_a_checkpoint_ends_although_libvirtd_is_slow_at_the_end_of_a_stream() -> None:
    Path("lab.yaml").write_text(LAB)
    sh("lab up")
    with failures.racing_libvirt("stream"):
        for number in range(5):
            sh(f"timeout --signal KILL 120 lab checkpoint try{number}")
    assert len(checkpoints()) == 5


@pytest.mark.parametrize("race", ["kill", "lose"])
def test_every_start_of_a_light_machine_survives_the_race_in_its_monitor(race: str) -> None:
    Path("lab.yaml").write_text(LAB.replace("role: none", "role: none, provision: {run: 'echo layer >/etc/provisioned'}"))
    with failures.racing_libvirt(race):
        sh("lab up --light; machine ssh m1 'echo precious >data'; lab checkpoint good")
        for restart in ["machine stop m1; machine start m1", "lab fault kill m1; lab up", "lab rewind good"]:
            sh(restart)
            assert on("m1", "sleep 1; cat /etc/provisioned data") == "layer\nprecious"
            # libvirt needs its monitor for this, as for a power cut.
            sh("virsh -c lxc:///system send-process-signal m1 1 nop")


def test_a_script_of_an_ordinary_user_runs_once_despite_that_race() -> None:
    user = f"LD_PRELOAD={failures.library('not_root')}"
    Path("lab.yaml").write_text(LAB)
    # The files that a container writes to a tmpfs would count as its memory.
    disk = tempfile.mkdtemp(dir=os.environ["SWARMLAB_BED_FILES"])
    sh(f"cp --archive {POOL}/. {disk}; mount --bind {disk} {POOL}")
    try:
        sh(f"{user} lab up --light; {user} machine ssh m1 'mkdir many && cd many && seq 30000 | xargs touch'")
        with failures.racing_libvirt("kill"):
            sh(f"{user} lab checkpoint good")
        sh(f"{user} machine ssh m1 rm -r many; {user} lab rewind good")
        assert sh(f"{user} machine ssh m1 'ls many | wc -l'") == "30000"
    finally:
        sh(f"{user} lab down; umount --lazy {POOL}")


@pytest.mark.parametrize("kind", ["--light", ""])
def test_calls_that_are_repeated_after_a_lost_reply_take_effect_once(kind: str) -> None:
    def succeed(command: str) -> None:
        result = failures.with_lost_replies(command)
        assert result.status == 0 and "arning" not in result.text, result.text

    Path("lab.yaml").write_text(LAB)
    succeed(f"lab up {kind}")
    on("m1", "echo precious >data; sync")
    for command in ["lab checkpoint a", "lab checkpoint b", "lab checkpoints --remove a", "machine stop m1", "lab rewind b"]:
        succeed(command)
    for command in [] if kind else ["lab suspend", "lab resume"]:
        succeed(command)
    assert on("m1", "cat data") == "precious"
    succeed("lab down")
    assert leftovers() == []


def test_a_closed_libvirt_socket_kills_no_command_before_its_first_output() -> None:
    Path("lab.yaml").write_text(LAB)
    sh("lab up --light; lab checkpoint a")
    commands = ["machine status m1", "lab status", "lab checkpoints --remove a"]
    statuses = [failures.run(command, LD_PRELOAD=failures.library("broken_pipe")).status for command in commands]
    assert statuses == [0, 0, 0]
