"""Labs and a class on two other computers, as their user runs them on a laptop without libvirt."""

import json
import os
import re
import subprocess
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import pytest
from playwright.sync_api import sync_playwright

LESSON = Path(__file__).with_name("lesson.yaml")
# Emulated processors of a busy CI.
PATIENCE = 180
NAMES = "'subjectAltName=DNS:*.example.test,DNS:lab.example.test'"


def lab(*words: str, folder: Path = LESSON.parent, status: int = 0) -> str:
    """Runs `lab` here, and returns its output."""
    result = subprocess.run(["lab", *words], cwd=folder, capture_output=True, text=True, timeout=PATIENCE, check=False)
    assert result.returncode == status, f"lab {' '.join(words)}: {result.returncode}\n{result.stdout}\n{result.stderr}"
    return result.stdout + result.stderr


def on_host(name: str, script: str) -> str:
    """Runs a shell script on another computer, and returns its output."""
    ssh = ["ssh", f"root@{name}", f"set -e; {script}"]
    return subprocess.run(ssh, capture_output=True, text=True, timeout=PATIENCE, check=True).stdout


def eventually(name: str, *words: str, pattern: str) -> str:
    """Repeats a command until its output has the pattern."""
    deadline = time.monotonic() + PATIENCE
    while not re.search(pattern, output := lab(*words)):
        assert time.monotonic() < deadline, f"{name}:\n{output}"
        time.sleep(1)
    return output


def test_a_lab_goes_to_a_host_and_looks_as_if_it_were_here(tmp_path: Path) -> None:
    (tmp_path / "note.txt").write_text("from the laptop\n")
    (tmp_path / "x.yaml").write_text(
        "name: x\nmanagers: 1\nsteps:\n"
        "  - {name: the file beside, on: host, run: cat note.txt, expect: {output: from the laptop}}\n"
        "  - {name: fails, on: host, run: 'false'}\n"
    )
    output = lab("run", "--host", "root@big1", "x.yaml", "--keep", "--junit", "results.xml", folder=tmp_path, status=1)
    assert "ok    1/2  the file beside" in output
    assert 'failures="1"' in (tmp_path / "results.xml").read_text()
    # Later commands find the lab by themselves.
    assert re.search(r"^x +1/1 .* root@big1$", lab("ls"), re.MULTILINE)
    assert lab("ssh", "x", "manager-1", "--", "hostname").strip() == "manager-1"
    script = 'eval "$(lab env x)" && docker node ls --format "{{.Hostname}} {{.Status}}"'
    docker = subprocess.run(["bash", "-c", script], capture_output=True, text=True, timeout=PATIENCE, check=True)
    assert docker.stdout.strip() == "manager-1 Ready"
    variables = os.environ | json.loads(lab("env", "x", "--format", "json"))
    assert "manager-1" in subprocess.check_output(["docker", "node", "ls"], env=variables, text=True, timeout=PATIENCE)
    (tmp_path / "config").write_text(lab("ssh-config", "x"))
    ssh = ["ssh", "-F", str(tmp_path / "config"), "manager-1", "hostname"]
    assert subprocess.run(ssh, capture_output=True, text=True, timeout=PATIENCE, check=True).stdout.strip() == "manager-1"
    lab("down", "x")
    assert "root@big1" not in lab("ls")


def test_a_stack_on_a_host_gets_the_variables_of_the_laptop(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("GREETING", "it's $HOME")
    (tmp_path / ".env").write_text("GREETING=from the file")
    (tmp_path / "compose.yaml").write_text("{name: s, services: {web: {image: whoami, environment: [GREETING]}}}")
    (tmp_path / "lab.yaml").write_text("{name: v, managers: 1, steps: [{deploy: compose.yaml}]}")
    assert "GREETING=it's $HOME" in lab("run", "--host", "root@big1", "--", "docker", "service", "inspect", "s_web", folder=tmp_path)


def test_a_host_builds_under_the_name_of_the_folder_and_gets_no_file_that_a_build_ignores(tmp_path: Path) -> None:
    project = tmp_path / "built"
    project.mkdir()
    files = {"compose.yaml": "services: {web: {build: .}}", "Dockerfile": "FROM scratch\nCOPY missing /", "app.py": "", "id.key": ""}
    for name, text in (files | {".dockerignore": "*.key\nDockerfile"}).items():
        (project / name).write_text(text)
    assert "Building built-web " in lab("try", "--host", "root@big1", "--workers", "0", "compose.yaml", folder=project, status=2)
    sent = on_host("big1", "LC_ALL=C ls -A $MACHINE_STORAGE_PATH/uploads/built-*/").split()
    assert sent == [".dockerignore", "Dockerfile", "app.py", "compose.yaml"]


def test_a_command_runs_on_the_host_with_the_files_of_the_laptop(tmp_path: Path) -> None:
    (tmp_path / "lab.yaml").write_text("{name: y, managers: 1}")
    (tmp_path / "test.sh").write_text("lab reset; docker node ls; exit 5")
    assert "Leader" in lab("run", "--host", "root@big1", "--", "sh", "-e", "test.sh", folder=tmp_path, status=5)
    assert "root@big1" not in lab("ls")


def test_the_files_of_a_list_go_to_the_host(tmp_path: Path) -> None:
    for folder in ["lab", "images"]:
        (tmp_path / folder).mkdir()
    (tmp_path / "lab/lab.yaml").write_text("{name: z, managers: 1}")
    (tmp_path / "images/a.img").write_text("no disk")
    words = ["run", "--host", "root@big1", "--system=../images/a.img,debian-13"]
    assert "it is not a disk in the format" in lab(*words, folder=tmp_path / "lab", status=2)


def test_a_laptop_without_libvirt_says_what_to_do(tmp_path: Path) -> None:
    (tmp_path / "x.yaml").write_text("name: x\nmanagers: 1\n")
    output = lab("up", "x.yaml", folder=tmp_path, status=2)
    assert "cannot connect to libvirt" in output
    assert "lab host add USER@NAME" in output
    assert subprocess.run(["machine", "ls", "-q"], capture_output=True, text=True, check=True).stdout == ""


def test_unused_copies_of_folders_leave_the_host(tmp_path: Path) -> None:
    names = ["used", "unused", "new"]
    for name in names:
        (tmp_path / name).mkdir()
        (tmp_path / name / "lab.yaml").write_text(f"name: {name}\nmanagers: 1\n")
    lab("--host", "root@big1", "up", folder=tmp_path / "used")
    lab("--host", "root@big1", "ls", "--send", "lab.yaml", folder=tmp_path / "unused")
    uploads = "cd $MACHINE_STORAGE_PATH/uploads"
    on_host("big1", f"{uploads} && touch -d '2 days ago' used-*.sum unused-*.sum")
    lab("--host", "root@big1", "ls", "--send", "lab.yaml", folder=tmp_path / "new")
    left = on_host("big1", f"{uploads} && ls -d *used-* new-*").split()
    assert sorted({name.split("-")[0] for name in left}) == ["new", "used"]
    assert len(left) == 4
    lab("down", "used")


def test_what_machines_write_into_a_shared_folder_stays(tmp_path: Path) -> None:
    (tmp_path / "results").mkdir()
    (tmp_path / "results/log").write_text("sent\n")
    (tmp_path / "far.yaml").write_text("name: far\nmachines: {m: {role: manager, folders: ['./results:/results']}}\n")
    lab("--host", "root@big1", "up", "far.yaml", folder=tmp_path)
    lab("ssh", "far.yaml", "m", "--", "echo 1 >/results/run1.csv; echo machine >>/results/log", folder=tmp_path)
    (tmp_path / "results/log").write_text("changed here\n")
    assert "results/log.host-1" in lab("status", "far.yaml", folder=tmp_path)
    lab("down", "far.yaml", folder=tmp_path)
    kept = on_host("big1", "cd $MACHINE_STORAGE_PATH/uploads/test-what-*/results && cat run1.csv log log.host-1")
    assert kept.splitlines() == ["1", "changed here", "sent", "machine"]


def test_a_class_gets_the_trainers_address_and_registry(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (tmp_path / "x.yaml").write_text("name: x\nmanagers: 1\n")
    monkeypatch.setenv("SWARMLAB_REGISTRY_UPSTREAM", "http://127.0.0.1:1")
    begin = ("class", "up", "x.yaml", "--hosts", "root@big1", "--light")
    assert "one address for each host" in lab(*begin, "--address", "a.test,b.test", folder=tmp_path, status=2)
    # Nothing answers at this address of the environment's network.
    output = lab(*begin, "--address", "10.78.0.99", folder=tmp_path)
    assert "https://10.78.0.99:8443 does not answer from this computer" in output
    assert "127.0.0.1:1" in on_host("big1", "cat $MACHINE_STORAGE_PATH/registry.json")
    assert "does not answer" not in lab(*begin, "--address", "10.78.0.11", folder=tmp_path)
    assert "https://10.78.0.11:8443" in (tmp_path / "x-keys.html").read_text()
    (stored,) = Path(os.environ["MACHINE_STORAGE_PATH"]).glob("**/x*.html")
    assert stored.read_text() == (tmp_path / "x-keys.html").read_text()
    lab("class", "down", "x", folder=tmp_path)

    on_host("big1", f"openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=x -addext {NAMES} -keyout {tmp_path}/key -out {tmp_path}/pem")
    certificate = ("--certificate", f"{tmp_path}/pem", "--certificate-key", f"{tmp_path}/key")
    assert "can begin at https://lab.example.test:8443" in lab(*begin, *certificate, folder=tmp_path)
    lab("class", "down", "x", folder=tmp_path)


def test_students_go_on_after_their_host_has_failed(tmp_path: Path) -> None:
    students = ("--students", "anna,bob,carla")
    output = lab("class", "up", str(LESSON), *students, "--hosts", "root@big1,root@big2", "--light", folder=tmp_path)
    keys = dict(re.findall(r"\((\w+)\) can begin at https://\S+ with key (\w+)", output))
    assert sorted(keys) == ["anna", "bob", "carla"]
    hosts = dict(re.findall(r"^\d +(\w+) +root@(big\d)", lab("class", "ls"), re.MULTILINE))
    assert set(hosts.values()) == {"big1", "big2"}
    student = next(name for name, host in hosts.items() if host == "big2")
    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path="/usr/bin/chromium", args=["--no-sandbox"])
        window = browser.new_context(ignore_https_errors=True)
        window.set_default_timeout(PATIENCE * 1000)

        # Whatever the address, the key leads to the student's own lab. Exercise 1 is done, and its output still there.
        page = window.new_page()
        page.goto(f"https://10.78.0.11:8443/#{keys[student]}")
        page.wait_for_url("https://10.78.0.12:8443/**")
        page.get_by_role("button", name="Show me").click()
        page.locator("#lesson .state.done").wait_for()
        eventually("the trainer sees it", "class", "ls", pattern=rf"{student} +root@big2 .* online")
        status = ["ssh", "root@big2", "cat $MACHINE_STORAGE_PATH/classes/lesson/status.json"]
        deadline = time.monotonic() + PATIENCE
        while '"finishedSteps" : 1' not in subprocess.run(status, capture_output=True, text=True, check=True).stdout:
            assert time.monotonic() < deadline, "the host does not report the progress"
            time.sleep(0.5)
        # The trainer's computer notes the progress.
        lab("class", "ls")

        subprocess.run(["ip", "link", "set", "big2", "down"], check=True)
        output = lab("class", "move", "--from", "root@big2")
        assert f"({student}) goes on at root@big1, after step 1" in output
        page = window.new_page()
        page.goto(f"https://10.78.0.11:8443/#{keys[student]}")
        page.get_by_text("Exercise 2 of 2").wait_for()
        page.get_by_text("cat written").first.wait_for()
        browser.close()

    # The host comes back, and gives its labs up.
    subprocess.run(["ip", "link", "set", "big2", "up"], check=True)
    deadline = time.monotonic() + PATIENCE
    while "lesson" in lab("--host", "root@big2", "ls"):
        assert time.monotonic() < deadline, "big2 keeps the lab of a student who has moved"
        lab("class", "ls")
        time.sleep(2)
    assert "has ended" in lab("class", "down", "lesson", folder=tmp_path)
    assert "lesson" not in lab("--host", "root@big1", "ls")
    assert on_host("big1", "find $MACHINE_STORAGE_PATH/instances -path '*/lesson-0*'") == ""


PROGRAMS = Path(__file__).resolve().parents[3] / "bin"


def build_package(folder: Path, name: str, version: str) -> Path:
    """Builds a package whose programs are those of this checkout, and know their version from the package."""
    tree = folder / f"{name}-{version}"
    (tree / "DEBIAN").mkdir(parents=True)
    (tree / "DEBIAN/control").write_text(
        f"Package: {name}\nVersion: {version}\nArchitecture: all\nMaintainer: nobody <nobody@localhost>\nDescription: test\n"
    )
    if name == "swarmlab":
        (tree / "usr/bin").mkdir(parents=True)
        (tree / "usr/bin/machine").symlink_to((PROGRAMS / "machine").resolve())
        program = tree / "usr/bin/lab"
        program.write_text(f'#!/bin/sh\n[ "$1" = --version ] || exec {(PROGRAMS / "lab").resolve()} "$@"\necho {version}\n')
        program.chmod(0o755)
    package = folder / f"{name}_{version}.deb"
    subprocess.run(["dpkg-deb", "--root-owner-group", "--build", tree, package], capture_output=True, check=True)
    return package


@contextmanager
def computer_without_swarmlab(name: str) -> Iterator[None]:
    """Hides the programs of a computer, and what is installed there from the others, with which it shares its disk."""
    folders = ["/usr", "/var/lib/dpkg", "/var/lib/apt", "/var/cache/apt", "/var/log"]
    layers = "".join(
        f"mkdir -p /run/changes{folder} /run/work{folder}; "
        f"mount -t overlay -o lowerdir={folder},upperdir=/run/changes{folder},workdir=/run/work{folder} overlay {folder}; "
        for folder in folders
    )
    on_host(name, f"{layers} mkdir /run/nothing; mount --bind /run/nothing {PROGRAMS}")
    try:
        yield
    finally:
        on_host(name, f"umount --lazy {PROGRAMS} {' '.join(folders)}")


@contextmanager
def server(folder: Path) -> Iterator[str]:
    """Serves files to the other computers."""
    http = ThreadingHTTPServer(("10.78.0.1", 0), partial(SimpleHTTPRequestHandler, directory=str(folder)))
    threading.Thread(target=http.serve_forever).start()
    try:
        yield f"http://10.78.0.1:{http.server_port}"
    finally:
        http.shutdown()


def test_a_host_gets_the_release_of_this_computer(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    version = lab("--version").strip()
    release = tmp_path / f"releases/v{version}"
    release.mkdir(parents=True)
    architecture = subprocess.run(["dpkg", "--print-architecture"], capture_output=True, text=True, check=True).stdout.strip()
    for name in ["swarmlab", "swarmlab-images"]:
        build_package(tmp_path, name, version).rename(release / f"{name}_{version}_{architecture}.deb")
    newer = build_package(tmp_path, "swarmlab", "99.0")
    with computer_without_swarmlab("big2"), server(tmp_path / "releases") as address:
        monkeypatch.setenv("SWARMLAB_RELEASES", address)
        assert "lab host add root@big2" in lab("--host", "root@big2", "ls", status=2)
        lab("host", "add", "--yes", "root@big2", "--package", str(newer))
        expected = f"root@big2 has Swarmlab 99.0, this computer {version}; lab host add root@big2 updates it"
        assert expected in lab("--host", "root@big2", "ls")
        lab("host", "add", "--yes", "root@big2")
        assert "this computer" not in lab("--host", "root@big2", "ls")
        lab("host", "rm", "root@big2")
