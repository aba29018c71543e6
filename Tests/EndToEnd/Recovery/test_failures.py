"""Failures around a lab: libvirt, the output, the disk and signals."""

import os
import signal
import subprocess
import time
from contextlib import suppress
from pathlib import Path

import failures
import pytest
from failures import POOL, STORE, full
from harness import eventually, on, sh
from life import checkpoints, leftovers

LAB = "name: life\nstandIns: true\nmachines: {m1: {role: none}}\n"


def bring_up(kind: str = "--light") -> None:
    Path("lab.yaml").write_text(LAB)
    sh(f"lab up {kind}; machine ssh m1 'echo precious >data; sync'; lab checkpoint good")


def folder() -> Path:
    return next(POOL.glob("*/m1*.container"))


def test_up_waits_for_libvirt_and_takes_no_failure_for_absence() -> None:
    bring_up()
    result = failures.with_restart("lab up", 0, 3, signal.SIGTERM)
    assert result.status == 0 and "Waiting for libvirt" in result.text and "creating" not in result.text, result.text
    for call in range(1, 5):
        assert "creating" not in failures.with_failing_call("lab up", call).text
    failures.stop_libvirt()
    try:
        assert 'the state of machine "m1" is unknown: cannot connect to libvirt' in sh("lab rewind good", status=2)
        assert "unknown" in sh("lab ls")
    finally:
        failures.start_libvirt()
    assert on("m1", "cat data") == "precious" and checkpoints() == {"good"}


def test_a_failed_libvirt_call_is_not_reported_as_a_stopped_machine() -> None:
    bring_up()
    for command in ("machine ip m1", "lab exec life -- true"):
        results = [failures.with_failing_call(command, call) for call in range(1, 9)]
        assert any(result.status != 0 for result in results), command
        assert [result.text for result in results if "not running" in result.text] == [], command


@pytest.mark.parametrize(("kind", "driver"), [("--light", "lxc"), ("", "qemu")])
def test_a_repair_keeps_the_disk_of_a_missing_domain(kind: str, driver: str) -> None:
    bring_up(kind)
    sh(f"machine kill m1; virsh -c {driver}:///system undefine $(virsh -c {driver}:///system list --all --name); lab up")
    assert on("m1", "cat data") == "precious"
    sh("machine ssh m1 rm data; lab rewind good")
    assert on("m1", "cat data") == "precious"


def test_a_run_goes_on_after_a_restart_of_libvirt() -> None:
    steps = "steps: [{on: host, run: 'touch waiting; until [ -e restarted ]; do sleep 0.1; done'}, {on: m1, run: 'true'}]"
    Path("lab.yaml").write_text(LAB + steps)

    def restart(_: object) -> None:
        eventually(Path("waiting").exists)
        failures.stop_libvirt()
        failures.start_libvirt()
        Path("restarted").touch()

    result = failures.run("lab run --light", restart)
    assert result.status == 0, result.text
    assert leftovers() == []


def test_a_run_cleans_up_without_its_output() -> None:
    Path("lab.yaml").write_text(LAB + "steps: [{on: host, run: 'touch waiting; sleep 300', timeout: 10m}]")
    process = subprocess.Popen(["lab", "run", "--light"], stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    eventually(Path("waiting").exists)
    assert process.stdout
    process.stdout.close()
    process.send_signal(signal.SIGINT)
    assert process.wait(timeout=300) == 130
    assert leftovers() == []
    assert failures.with_closed_output("lab run --light").status == 141
    assert leftovers() == []


@pytest.mark.parametrize(("command", "status"), [("lab ls", 2), ("machine ls", 1)])
def test_a_full_output_is_an_error(command: str, status: int) -> None:
    assert sh(f"{command} >/dev/full", status=status).endswith("cannot write to standard output: No space left on device")


def test_down_needs_no_output() -> None:
    bring_up()
    assert failures.with_closed_output("lab down").status == 141
    assert leftovers() == []


@pytest.mark.parametrize("shell", ["dash", "bash"])
def test_a_full_pool_costs_no_checkpoint_and_no_space(shell: str) -> None:
    bring_up()
    sh("machine ssh m1 'head -c 100000000 /dev/urandom >large'; lab checkpoint large")
    as_shell = f"unshare --mount sh -c 'mount --bind /bin/{shell} /bin/sh; exec \"$@\"' sh"
    with full(POOL, 40 << 20):
        assert "No space left" in sh(f"{as_shell} lab checkpoint good --replace", status=2)
        assert "No space left" in sh(f"{as_shell} lab rewind large", status=2)
        on("m1", "head -c 20000000 /dev/urandom >more")
    assert checkpoints() == {"good", "large"}
    sh("lab rewind good")
    assert on("m1", "cat data; ls") == "precious\ndata"


def test_a_full_store_can_be_freed() -> None:
    bring_up()
    sh("lab fault pause m1 --process dockerd --for 10m")
    with full(STORE):
        sh("lab heal; lab checkpoints --remove good")
        sh(f"cat /dev/zero >{STORE}/fill || :")
        sh("lab down")
    (STORE / "fill").unlink()
    with full(STORE):
        message = sh("lab up --light", status=2)
    assert "the disk is full" in message and "Domain" not in message


def test_steps_keep_their_shell_with_a_full_temporary_folder() -> None:
    Path("lab.yaml").write_text(
        """
        name: life
        machines: {m1: {create: steps, role: none}}
        steps:
          - {on: host, run: 'mkdir sub; cd sub; export TARGET=lab; cat /dev/zero >"$TMPDIR/fill" || :'}
          - {on: host, run: 'echo "${PWD##*/} $TARGET"', expect: {stdout: sub lab}}
        """
    )
    sh("mkdir small; TMPDIR=$PWD/small unshare --mount sh -c 'mount -t tmpfs -o size=1m tmpfs small; lab run'")


def test_a_start_finishes_a_rewind_that_a_crash_has_interrupted() -> None:
    bring_up()
    sh("machine ssh m1 'echo later >data'; machine kill m1")
    # The instant after the removal of the machine's own files.
    sh(f"cd {folder()}; cp -a checkpoints/good/files rewound; rm -rf root work")
    sh("lab up")
    assert on("m1", "cat data") == "precious"


def test_an_interrupted_down_says_how_to_go_on() -> None:
    Path("lab.yaml").write_text("name: life\nstandIns: true\nmachines: {m1: {role: none}, m2: {role: none}}\n")
    sh("lab up --light")
    process = subprocess.Popen(["lab", "down", "--parallel", "1"], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    assert process.stdout
    while "removing" not in process.stdout.readline():
        time.sleep(0.01)
    process.send_signal(signal.SIGINT)
    text = process.stdout.read()
    assert process.wait() == 130 and "lab down life removes the rest" in text and "cannot" not in text, text


def test_streamed_output_is_not_kept() -> None:
    bring_up()

    def peak(megabytes: int) -> int:
        program = "import resource, subprocess, sys; subprocess.run(sys.argv[1:], stdout=subprocess.DEVNULL, check=True);"
        report = "print(resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss >> 10)"
        return int(sh(f"python3 -c '{program} {report}' lab exec -- 'head -c {megabytes}M /dev/zero | base64 -w 10000'"))

    assert peak(60) < peak(1) + 30


def test_the_console_outlasts_a_rewind() -> None:
    bring_up("")
    on("m1", "echo before the rewind | sudo tee /dev/ttyS0")
    console = next(POOL.glob("*/m1*.console"))
    eventually(lambda: b"before the rewind" in console.read_bytes(), 30)
    sh("lab rewind good")
    assert b"before the rewind" in console.read_bytes()


def test_a_start_on_a_full_pool_names_the_cause() -> None:
    bring_up("")
    sh("machine kill m1")
    with full(POOL, 1 << 14):
        assert "is paused, because it cannot write to its disk" in sh("lab up", status=2)
    sh("machine start m1")
    assert on("m1", "cat data") == "precious"


def test_machines_thaw_after_the_script_of_a_checkpoint_is_killed() -> None:
    bring_up()
    on("m1", "head -c 300000000 /dev/urandom >large")

    def kill_script(process: "subprocess.Popen[str]") -> None:
        copy = folder() / "checkpoints/new/files.part"
        while not copy.exists() and process.poll() is None:
            time.sleep(0.002)
        for child in failures.descendants(process.pid):
            with suppress(ProcessLookupError):
                os.kill(child, signal.SIGKILL)

    assert failures.run("lab checkpoint new", kill_script).status == 2
    assert on("m1", "cat data") == "precious"


def test_the_next_command_waits_for_the_checkpoint_of_a_killed_one_and_removes_it() -> None:
    bring_up()
    on("m1", "mkdir many && cd many && seq 30000 | xargs touch")
    with subprocess.Popen(["lab", "checkpoint", "new"]) as process:
        while not (folder() / "checkpoints/new/files.part").exists() and process.poll() is None:
            time.sleep(0.002)
        process.kill()
    assert "new" not in sh("lab checkpoints").split()
    assert on("m1", "cat data") == "precious"
    assert not (folder() / "checkpoints/new").exists()


def test_a_new_machine_outlasts_a_power_failure() -> None:
    sh("machine create m1 && machine kill m1 && timeout 240 machine start m1")
    try:
        assert on("m1", "docker version --format ok") == "ok"
    finally:
        sh("machine rm -y m1")
