"""Checkpoints and suspended machines after a crash or an update of the host."""

import json
import signal
import subprocess
import time
from pathlib import Path

import failures
from failures import POOL, STORE
from harness import eventually, on, sh


def bring_up() -> None:
    Path("lab.yaml").write_text("name: life\nstandIns: true\nmachines: {m1: {role: none}}\n")
    sh("lab up")


def test_a_machine_starts_after_a_crash_at_the_end_of_a_merge() -> None:
    bring_up()
    sh("lab checkpoint gone")
    checksum = on("m1", "yes | head -c 200M >large; sync; cksum <large")
    status = Path("/run/libvirt/qemu/m1.xml")

    def chain_length() -> int:
        top = max(POOL.glob("*/m1*~*.qcow2"), key=lambda layer: int(layer.stem.rpartition("~")[2]))
        return len(json.loads(sh(f"qemu-img info --force-share --backing-chain --output json '{top}'")))

    # The removal adds a layer, and the merge takes one out.
    length = chain_length()

    def crash(process: "subprocess.Popen[str]") -> None:
        while "type='commit' state='running'" not in status.read_text() and process.poll() is None:
            time.sleep(0.001)
        failures.stop_libvirt(signal.SIGKILL)
        process.kill()
        try:
            eventually(lambda: chain_length() == length)
            failures.cut_power("m1")
        finally:
            failures.start_libvirt()

    assert failures.run("lab checkpoints --remove gone", crash).status == -signal.SIGKILL
    assert chain_length() == length
    sh("lab up")
    assert on("m1", "cksum <large") == checksum


def pretend_update(record: Path) -> None:
    saved = json.loads(record.read_text())
    assert saved["kernel"] == sh("uname -r") and saved["qemu"] in sh("qemu-system-x86_64 --version")
    record.write_text(json.dumps(saved | {"qemu": "6.2.0", "kernel": "5.10.0"}))


def test_a_failed_restore_names_what_has_changed_on_the_host() -> None:
    bring_up()
    sh("machine ssh m1 'echo precious >data; sync'; lab checkpoint good")
    folder = STORE / "machines/m1"
    sh(f"truncate --size 1000 {folder}/checkpoints/good.memory")
    assert "has changed" not in sh("lab rewind good", fails=True)
    pretend_update(folder / "checkpoints/good.platform")
    assert f"the kernel from 5.10.0 to {sh('uname -r')}, QEMU from 6.2.0 to " in sh("lab rewind good", fails=True)
    sh("lab up")
    assert on("m1", "cat data") == "precious"

    sh("machine suspend m1; truncate --size 20M /var/lib/libvirt/qemu/save/m1.save")
    pretend_update(folder / "suspended.platform")
    for command in ["machine start m1", "lab resume"]:
        message = sh(command, fails=True)
        assert "QEMU from 6.2.0 to " in message
    sh(message.partition('discard the memory with "')[2].partition('"')[0] + "; machine start m1")
    assert on("m1", "cat data") == "precious"
