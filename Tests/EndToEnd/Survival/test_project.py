"""The lesson `project`: its stack fails the trials that it quotes, and its solutions fail none."""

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
    # Light machines cannot judge the writes when the node of the database loses power.
    doubtful = [(trial["id"].split(":")[0], trial["verdict"]) for trial in report["trials"] if trial["verdict"] != "survived"]
    assert doubtful == [("blackout", "unknown")]
    assert report["exitStatus"] == 2
