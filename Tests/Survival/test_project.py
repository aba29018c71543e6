"""The lesson `project`: its stack fails the trials that it quotes, and its solutions pass all."""

from pathlib import Path

from attempts import lab, survive


def fetch_stack(*options: str) -> None:
    """Runs the lesson, and saves its stack file."""
    try:
        done = lab("run", "project", "--no-mistakes", "--keep", *options)
        assert done.returncode == 0, done.stdout + done.stderr
        Path("compose.yaml").write_text(lab("ssh", "project", "manager-1", "--", "cat shop.yml").stdout)
    finally:
        lab("down", "project")


def test_the_fragile_stack_fails_the_trials_of_the_lesson() -> None:
    fetch_stack("--step", "write shop.yml")
    trials = survive("--no-advice", "--only", "kill,drain:db,release")["trials"]
    assert [trial["verdict"] for trial in trials] == ["failed"] * 5


def test_the_solutions_survive() -> None:
    fetch_stack()
    report = survive("--no-advice")
    assert {trial["verdict"] for trial in report["trials"]} == {"survived"}
    assert report["exitStatus"] == 0
