"""What `lab status` and `lab heal` report after machines were restarted or suspended behind their back."""

import time
from pathlib import Path

from harness import eventually, on, sh
from life import disk_limit


def faults() -> list[str]:
    return [line.partition(": ")[2] for line in sh("lab status").splitlines() if line.startswith("Fault")]


def is_cut() -> bool:
    return on("m1", "timeout 2 bash -c '</dev/tcp/m2/22' || echo cut") == "cut"


def sleeper_state() -> str:
    return on("m1", "ps -o state= -p $(systemctl show --value --property MainPID sleeper)")


def test_a_restart_of_all_machines_ends_a_fault_and_a_restart_of_one_does_not() -> None:
    Path("lab.yaml").write_text("name: life\nstandIns: true\nmachines: {m1: {role: none}, m2: {role: none}}\n")
    sh("lab up --light; lab fault cut m2 --for 10m; machine restart m2")
    assert is_cut() and faults() == ["cut m2 (no longer on m2)"]
    sh("lab up")
    assert is_cut() and faults() == ["cut m2"]
    sh("lab heal --check")

    for start in ["lab up", "machine start m1 m2"]:
        sh(f"lab fault cut m2 --for 10m; machine kill m1 m2; {start}")
        assert not is_cut() and faults() == []
        # The next fault must not bring it back.
        sh("lab fault block m1 --port 5432 --for 10m")
        assert not is_cut() and len(faults()) == 1
        sh("machine restart m1 m2")
        assert "no such fault" in sh("lab heal --check", status=1)


def test_a_rewind_brings_no_fault_back_that_was_over_at_the_checkpoint() -> None:
    Path("lab.yaml").write_text("name: life\nstandIns: true\nmachines: {m1: {role: none}, m2: {role: none}}\n")
    sh("lab up --light; lab fault cut m2 --for 10m; machine restart m1 m2; lab checkpoint after; lab rewind after")
    assert not is_cut() and faults() == []


def test_a_wait_for_a_node_names_the_fault_that_keeps_it_down() -> None:
    Path("lab.yaml").write_text("name: life\nstandIns: true\nfaithful: false\nmachines: {m1: manager, m2: worker}\n")
    sh("lab up --light; lab fault cut m2 --for 10m")
    eventually(lambda: "Down" in on("m1", "docker node ls"))
    assert "Faults are in force (cut m2); end them with lab heal" in sh("lab up --swarm-timeout 2s", fails=True)


def test_a_suspension_ends_a_stall_and_prolongs_other_faults() -> None:
    Path("lab.yaml").write_text("name: life\nstandIns: true\nmachines: {m1: {role: none}}\n")
    sh("lab up; lab fault stall m1 --for 10m")
    assert disk_limit() == 1 and faults() == ["stall m1"]
    sh("machine suspend m1; timeout 120 machine resume m1")
    assert disk_limit() == 0 and faults() == []
    sh("lab heal --check", status=1)

    on("m1", "sudo systemd-run --quiet --unit sleeper sleep 9999")
    sh("lab fault pause m1 --process sleeper --for 40s; machine suspend m1")
    time.sleep(40)
    sh("machine resume m1")
    assert sleeper_state() == "T" and len(faults()) == 1
    sh("lab heal --check")
    assert sleeper_state() == "S" and faults() == []


def test_a_program_that_outlives_its_killed_command_does_not_break_the_next_one() -> None:
    Path("lab.yaml").write_text("name: life\nstandIns: true\nmachines: {m1: {role: none}, m2: {role: none}}\n")
    sh("lab up --light; lab fault block m1 --port 5432 --for 10m")
    # While this holds the lock, the programs of both commands wait in the machine.
    on("m1", "sudo systemd-run --quiet flock /run/lab-faults/lock sleep 8")
    sh("timeout --signal KILL 3 lab heal", fails=True)
    sh("lab heal")
    assert faults() == [] and "5432" not in on("m1", "sudo nft list ruleset")
