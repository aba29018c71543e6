"""What a developer sees between an edit and its result."""

import sys
from pathlib import Path

import pytest
from harness import sh

PYTEST = f"{sys.executable} -m pytest -p pytest_swarmlab.plugin -p no:cacheprovider --swarmlab lab.yaml"
LAB = "{name: loop, managers: 1, setup: [{name: count the set-ups, on: host, run: echo >>setups}]}"


@pytest.fixture(autouse=True)
def project(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    monkeypatch.delenv("LAB_INSTANCE", raising=False)
    Path("lab.yaml").write_text(LAB)


def test_one_test_runs_the_set_up_once_and_shows_it() -> None:
    Path("test_it.py").write_text("def test_it(swarm): assert False\ndef test_without_a_swarm(): pass\n")
    progress, _, report = sh(PYTEST, status=1).partition("FAILURES")
    assert Path("setups").read_text() == "\n"
    assert "count the set-ups" in progress
    assert "swarmlab: cluster built from scratch" in progress
    assert "cluster built from scratch" in report


def test_a_reused_lab_stays_up_with_the_work_of_its_user() -> None:
    Path("test_it.py").write_text(
        "def test_first(swarm): swarm['manager-1'].succeed('test -e mine; touch first')\n"
        "def test_second(swarm): swarm['manager-1'].succeed('test ! -e first')\n"
    )
    sh("lab up lab.yaml --orchestrator swarmd; lab ssh lab.yaml manager-1 -- touch mine")
    try:
        report = sh(f"{PYTEST} --swarmlab-reuse", status=1)
        assert "1 failed, 1 passed" in report
        assert report.count("cluster already running") == 2
        login = report.split("Log in: ")[1].splitlines()[0]
        assert sh(f"{login} -- ls").split() == ["first", "mine"]
        assert Path("setups").read_text() == "\n"
    finally:
        sh("lab down lab.yaml")


def test_the_lab_of_lab_init_deploys_the_compose_file() -> None:
    Path("lab.yaml").unlink()
    Path("compose.yaml").write_text("services: {web: {image: nginx, deploy: {placement: {constraints: [node.labels.tier == front]}}}}")
    assert "which deploys compose.yaml" in sh("lab init")
    assert "1 passed" in sh("lab run")
