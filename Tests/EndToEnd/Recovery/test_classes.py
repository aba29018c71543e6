"""Commands that change a class while the instructor's web UI is open."""

import json
import subprocess
import time
from pathlib import Path

import failures
from class_life import UP, instructor_ui, remains
from failures import STORE
from harness import eventually, sh


def test_a_class_grows_and_ends_while_its_web_ui_is_open() -> None:
    Path("lab.yaml").write_text("name: life\nstandIns: true\nmachines: {m1: {role: none}}\n")
    sh(f"{UP} 1")
    try:
        with instructor_ui() as ui:
            sh(f"timeout 300 {UP} 2")
            # It updates the class every five seconds.
            time.sleep(7)
            assert len(json.loads((STORE / "classes/life/roster.json").read_text())["students"]) == 2
            sh("timeout 120 lab class down life")
            assert ui.wait(timeout=30) == 0
            assert 'Class "life" has ended' in Path("ui.log").read_text()
    finally:
        subprocess.run(["lab", "class", "down", "life"], capture_output=True, check=False)
    assert remains() == []


def test_repeating_the_command_retries_a_lab_that_has_failed() -> None:
    Path("lab.yaml").write_text("name: life\nstandIns: true\nmachines: {m1: {role: none}}\n")
    try:
        with failures.full(failures.POOL):
            assert "repeat the command" in sh(f"{UP} 1", fails=True)
        assert "can begin" in sh(f"{UP} 1")
    finally:
        sh("lab class down life")


def test_a_host_that_cannot_save_the_status_fails_the_command_and_recovers() -> None:
    Path("lab.yaml").write_text("name: life\nstandIns: true\nmachines: {m1: {role: none}}\n")
    folder = STORE / "classes/life"
    # This has room for the roster, but not for everything that the server writes.
    sh(f"mkdir -p {folder}; mount -t tmpfs -o size=12k tmpfs {folder}")
    try:
        assert "disk of its machine store is full" in sh(f"timeout 120 {UP} 1", fails=True)
        sh(f"mount -o remount,size=10m {folder}")
        assert "can begin" in sh(f"{UP} 1")
    finally:
        sh(f"rm {folder}/roster.json")
        eventually(lambda: not (folder / "guard.lock").exists())
        sh(f"umount --lazy {folder}; rmdir {folder}; lab class down life")


def test_a_certificate_is_checked_first_and_may_have_a_relative_path() -> None:
    Path("lab.yaml").write_text("name: life\nstandIns: true\nmachines: {m1: {role: none}}\n")
    up = f"timeout 120 {UP} 1 --certificate own.pem --certificate-key own.key"
    try:
        assert "cannot read a certificate from" in sh(up, fails=True)
        sh("openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=localhost -out own.pem -keyout saved.key; echo garbage >own.key")
        assert "cannot read a private key from" in sh(up, fails=True)
        assert "can begin" in sh(f"mv saved.key own.key; {up}")
    finally:
        subprocess.run(["lab", "class", "down", "life"], capture_output=True, check=False)
