"""Tests scripts/bench/survival in a copy of the checkout, whose `lab` prints prepared reports."""

import json
import shutil
from pathlib import Path

import pytest
from harness import sh

BENCH = "scripts/bench/survival"
FILES = {
    "scripts/environments/in-testbed": 'exec "$@"',
    "bin/lab": 'for word; do case $word in --orchestrator=*) echo "${word#*=}" >>runs; cat "${word#*=}.json" ;; esac; done',
    "bin/swarmd": "",
    "Tests/EndToEnd/Survival/shop/compose.yaml": "",
    BENCH: "",
}


@pytest.fixture(autouse=True)
def checkout(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    for name, text in FILES.items():
        file = tmp_path / name
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(f"#!/bin/sh\n{text}\n")
        file.chmod(0o755)
    shutil.copy(Path(__file__).resolve().parents[3] / BENCH, tmp_path / BENCH)
    monkeypatch.chdir(tmp_path)
    monkeypatch.delenv("SWARMLAB_SWARMD", raising=False)
    for orchestrator in ("engine", "swarmd"):
        write(orchestrator)


def write(orchestrator: str, change: str = "replicas: 2", **trial: object) -> None:
    trials = [{"id": "kill:web", "verdict": "survived", "outage": 30, **trial}]
    swarm = {"orchestrator": orchestrator, "light": False, "faithful": True}
    Path(f"{orchestrator}.json").write_text(json.dumps({**swarm, "trials": trials, "advice": [{"service": "web", "change": change}]}))


@pytest.mark.parametrize("outage", [20, 30, 39.9])
def test_an_outage_within_a_third_passes(outage: float) -> None:
    write("swarmd", outage=outage)
    assert "Differences: 0." in sh(BENCH)


@pytest.mark.parametrize(
    ("key", "value", "remark"),
    [
        ("outage", 19.9, "the outage differs"),
        ("outage", 40.1, "the outage differs"),
        ("outage", "never", "the outage differs"),
        ("verdict", "failed", "the verdict differs"),
        ("id", "kill:db", "no result"),
        ("change", "init: true", "only swarmd"),
    ],
)
def test_a_difference_fails(key: str, value: str, remark: str) -> None:
    write("swarmd", **{key: value})
    assert remark in sh(BENCH, fails=True)


@pytest.mark.parametrize(
    ("key", "values", "remark", "fails"),
    [
        ("outage", [90, 31, 10], "31 (10 to 90)", False),
        ("outage", [30, 41, 42], "the outage differs", True),
        ("outage", [30, "never", 30], "varies", True),
        ("verdict", ["survived", "failed", "survived"], "varies", True),
        ("change", ["replicas: 2", "init: true", "replicas: 2"], "only some rounds", True),
    ],
)
def test_rounds_take_turns_and_may_differ_only_in_seconds(key: str, values: list[str], remark: str, fails: bool) -> None:
    for count, value in enumerate(values, 1):
        write("swarmd", **{key: value})
        sh(f"{BENCH} --rounds {count} || true")
    assert remark in sh(f"{BENCH} --rounds 3", fails=fails)
    assert Path("runs").read_text().split() == ["engine", "swarmd"] * 3


def test_no_rounds_are_no_agreement() -> None:
    assert "1 or more" in sh(f"{BENCH} --rounds 0", fails=True)


def test_an_error_on_both_sides_is_no_agreement() -> None:
    for orchestrator in ("engine", "swarmd"):
        write(orchestrator, verdict="error")
    assert "no result" in sh(BENCH, fails=True)


@pytest.mark.parametrize(
    ("command", "repeated"),
    [
        (BENCH, []),
        (f"echo >>bin/swarmd; {BENCH}", ["swarmd"]),
        (f"echo >>bin/lab; {BENCH}", ["engine", "swarmd"]),
        (f"{BENCH} --no-advice", ["engine", "swarmd"]),
    ],
)
def test_only_an_outdated_report_is_measured_again(command: str, repeated: list[str]) -> None:
    sh(f"{BENCH}; {command}")
    assert Path("runs").read_text().split() == ["engine", "swarmd", *repeated]


@pytest.mark.parametrize(
    ("edit", "message"),
    [("s/false/true/", "virtual machines"), ("s/true/false/", "faithful"), ("s/}$//", "damaged"), ("s/trials//", "damaged")],
)
def test_an_unsuitable_report_is_refused(edit: str, message: str) -> None:
    assert message in sh(f"sed -i '{edit}' swarmd.json; {BENCH}", fails=True)
