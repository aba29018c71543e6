"""Reports show no secrets, and strangers get nothing of the host without the user's consent."""

import os
import shlex
import signal
import subprocess
import sys
from pathlib import Path
from xml.etree import ElementTree

import pytest
from harness import on, sh

STRANGER = """
name: first-steps
managers: {count: 1, folders: '../private:/srv/private'}
steps:
  - {on: host, run: touch has-run}
  - {text: Look around., on: manager-1, run: docker node ls, check: {on: manager-1, run: 'false', missing: Not yet.}}
"""


def leaks(*places: str) -> str:
    return sh(f"grep -rl canary {' '.join(places)} || :")


def test_the_reports_and_checkpoints_of_a_run_have_no_secrets() -> None:
    Path("lab.yaml").write_text("""
name: leaking
standIns: true
managers: 1
steps:
  - {on: host, run: 'export HEADER="Bearer $DEPLOY_TOKEN"; echo "$HEADER"'}
  - deploy: compose.yaml
  - {on: manager-1, run: 'docker service create -q --name crash --restart-condition none -d -e API_KEY=$(echo CANARY | tr A-Z a-z)-key busybox env'}
  - {on: manager-1, run: 'sleep 3; docker exec $(docker ps -qf name=web) env; docker service logs crash; false'}
""")
    sh(
        "GITHUB_ACTIONS=true GITHUB_STEP_SUMMARY=summary.md lab run --checkpoint-steps --artifacts out --junit out/results.xml --format json >events 2>&1",
        status=1,
    )
    assert "DB_PASSWORD=${DB_PASSWORD}" in Path("out/results.xml").read_text()
    assert "API_KEY=${API_KEY}" in sh("cat out/*/services/crash.log")
    assert leaks("out", "events", "summary.md", f"{os.environ['MACHINE_STORAGE_PATH']}/labs/leaking.json") == ""


def test_the_reports_of_survival_trials_have_no_secrets() -> None:
    Path("probes.yaml").write_text("x-swarmlab: {probes: [':8080/reached?key=${DB_PASSWORD}']}\nservices: {}")
    options = "--only kill --no-advice --swarms 1 --managers 1 --max-outage 1ms --output out --junit results.xml --summary summary.md"
    sh(f"lab try --survive {options} --format json compose.yaml probes.yaml >report 2>&1", status=1)
    assert "key=${DB_PASSWORD}" in Path("report").read_text()
    assert leaks("out", "report", "results.xml", "summary.md") == ""


def test_a_password_that_is_a_word_is_masked_only_in_what_a_run_captures(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("A_PASSWORD", "status")
    monkeypatch.setenv("B_PASSWORD", "tests")
    step = "{name: run the tests, on: host, run: 'echo testsuite $A_PASSWORD $B_PASSWORD; false'}"
    Path("lab.yaml").write_text(f"{{name: words, standIns: true, managers: 1, steps: [{step}]}}")
    sh("lab run --artifacts out --junit results.xml", status=1)
    for report in (Path("results.xml").read_text(), sh("cat out/*/failure.txt")):
        assert "run the tests" in report
        assert "expected exit status 0" in report
        assert "testsuite ${A_PASSWORD} ${B_PASSWORD}" in report


def test_the_reports_of_pytest_have_no_secrets(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("WORD_PASSWORD", "ended")
    Path("test_leaks.py").write_text("""
import pytest

@pytest.fixture
def leaks_later(swarm):
    output = swarm["manager-1"].succeed("docker exec $(docker ps -qf name=web) env")
    yield
    assert not output

@pytest.fixture
def shop(swarm):
    swarm.deploy("compose.yaml")

def test_command(swarm, shop, leaks_later):
    output = swarm["manager-1"].succeed("docker exec $(docker ps -qf name=web) env")
    print(output)
    swarm["manager-1"].succeed("docker exec $(docker ps -qf name=web) env; echo ENDED | tr A-Z a-z; false")
""")
    options = "--swarmlab cluster.yaml --swarmlab-spares 0 --swarmlab-artifacts out --junitxml results.xml --showlocals"
    sh(f"{sys.executable} -m pytest -p pytest_swarmlab.plugin -p no:cacheprovider {options} >report", status=1)
    assert leaks("out", "report", "results.xml") == ""
    failure = ElementTree.parse("results.xml").findtext(".//failure", "")
    assert "DB_PASSWORD=${DB_PASSWORD}" in failure
    assert "` ended with 1" in failure
    assert "${WORD_PASSWORD}" in failure
    assert "1 failed, 1 error" in Path("report").read_text()


def test_a_strangers_lesson_asks_once_for_each_content() -> None:
    Path("../private").mkdir()
    Path("first-steps.yaml").write_text(STRANGER)
    learn = "timeout --foreground --signal INT 10 lab learn --page --no-browser --light ./first-steps.yaml </dev/null || :"
    output = sh(learn)
    assert "runs touch has-run" in output
    assert f"read and change {Path('../private').resolve()}" in output
    assert "--trust" in output
    assert sh("machine ls -q") == ""
    # `timeout` passes the interruption on as soon as the lesson's command has run.
    in_terminal = "sh -c 'echo $$ >pid; exec " + learn.removesuffix(" </dev/null || :").replace("INT 10", "INT 300") + "'"
    interrupt = "timeout 300 sh -c 'until [ -e has-run ]; do sleep 0.2; done'; kill -INT $(cat pid)"
    assert "--trust" not in sh(f"({interrupt}) & echo y | script --quiet --command {shlex.quote(in_terminal)} /dev/null || :; wait")
    assert Path("has-run").exists()
    assert "does not come with Swarmlab" not in sh(learn)
    Path("first-steps.yaml").write_text(STRANGER.replace("has-run", "other"))
    assert "runs touch other" in sh(learn)


def test_a_file_does_not_replace_a_shipped_lesson() -> None:
    Path("first-steps.yaml").write_text(STRANGER)
    command = ["lab", "learn", "--page", "--no-browser", "first-steps"]
    with subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as lesson:
        assert lesson.stdout
        has_page = any("The page of lab" in line for line in lesson.stdout)
        lesson.send_signal(signal.SIGINT)
        lesson.communicate()
    assert has_page
    assert not Path("has-run").exists()


def test_strangers_get_light_machines_only_from_the_command_line() -> None:
    Path("own.yaml").write_text("{name: own, managers: 1, steps: [{text: Wait., wait: 1s}]}")
    Path("lxc.yaml").write_text("{name: lxc, managers: {count: 1, driver: lxc}, steps: [{text: Wait., wait: 1s}]}")
    for command in ("learn --page --no-browser", "class up"):
        assert "accept that with --light" in sh(f"lab {command} lxc.yaml", status=2)
    # Without a libvirt for virtual machines, these commands end as soon as they have chosen them.
    without_machines = "MACHINE_LIGHT=1 LIBVIRT_DEFAULT_URI=qemu+unix:///system?socket=/nonexistent"
    for arguments in ("own.yaml", "--listen 0.0.0.0 first-steps"):
        assert "gets virtual machines" in sh(f"{without_machines} lab learn --page --no-browser {arguments}", status=2)
    assert "gets virtual machines" in sh(f"{without_machines} lab class up own.yaml --overcommit", fails=True)
    sh("lab class down own; lab up own.yaml")
    assert "accept that with --light" in sh("lab open --no-browser --listen 0.0.0.0 own", status=2)


def test_an_archive_of_the_former_state_folder_fails() -> None:
    sh("lab up cluster.yaml")
    on("manager-1", "sudo tar czf /tmp/state.tgz /var/lib/swarmd", fails=True)
    on(
        "manager-1",
        "sudo /usr/lib/swarmd/swarmd backup /tmp/backup && sudo tar czvf /tmp/state.tgz /var/lib/docker/swarm | grep membership.json",
    )


def test_a_scenario_of_katacoda_has_port_2345_only_inside_the_lab() -> None:
    Path("scenario").mkdir()
    Path("scenario/index.json").write_text('{"details": {"steps": [{"text": "join.md", "verify": "verify.sh"}]}}')
    Path("scenario/verify.sh").write_text("docker node ls | grep host02")
    Path("scenario/join.md").write_text(
        "`docker swarm init`{{execute HOST1}}\n\n"
        "`docker swarm join [[HOST1_IP]]:2377 --token $(docker -H [[HOST1_IP]]:2345 swarm join-token -q worker)`{{execute HOST2}}\n"
    )
    sh("lab up --light scenario; lab run scenario")
    address = sh("machine ip host01")
    assert sh(f"machine ssh host02 curl -sS {address}:2345/_ping") == "OK"
    assert "OK" not in sh(f"curl -sS --max-time 10 {address}:2345/_ping", fails=True)
    sh("lab down scenario")
