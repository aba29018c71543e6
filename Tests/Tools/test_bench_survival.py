"""Tests how scripts/bench/survival compares reports that exist already."""

import json
from pathlib import Path

import pytest
from harness import sh

BENCH = Path(__file__).resolve().parents[2] / "scripts/bench/survival"


@pytest.fixture(autouse=True)
def docker(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    write("engine")


def write(orchestrator: str, change: str = "replicas: 2", **trial: object) -> None:
    trials = [{"id": "kill:web", "verdict": "survived", "outage": 30, **trial}]
    Path(f"{orchestrator}.json").write_text(json.dumps({"options": [], "trials": trials, "advice": [{"service": "web", "change": change}]}))


@pytest.mark.parametrize("outage", [20, 30, 39.9])
def test_an_outage_within_a_third_passes(outage: float) -> None:
    write("swarmd", outage=outage)
    assert "Differences: 0." in sh(f"{BENCH} --folder .")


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
    assert remark in sh(f"{BENCH} --folder .", fails=True)


def test_an_error_on_both_sides_is_no_agreement() -> None:
    for orchestrator in ("engine", "swarmd"):
        write(orchestrator, verdict="error")
    assert "no result" in sh(f"{BENCH} --folder .", fails=True)


def test_a_report_with_other_options_is_refused() -> None:
    assert "other options" in sh(f"{BENCH} --folder . --no-advice", fails=True)
