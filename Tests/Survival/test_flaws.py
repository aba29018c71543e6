"""All trials on each stack of the folder `stacks`."""

from pathlib import Path

import pytest
from attempts import STACKS, assert_names_the_flaw, copy, lab, survive


@pytest.mark.parametrize("stack", sorted(file.stem for file in STACKS.glob("*.yaml")))
def test_a_stack_gets_the_advice_for_its_flaw_and_no_other(stack: str) -> None:
    copy(stack)
    report = survive()
    assert_names_the_flaw(report)
    assert report["advice"] or report["exitStatus"] != 1


def test_three_runs_agree_and_the_override_ends_all_advice() -> None:
    Path("compose.yaml").write_text((STACKS.parent / "shop" / "compose.yaml").read_text())
    # One advice rests on requests, and one on data. Four runs of all trials would take hours.
    only = "--only=update:web,drain:db"
    reports = [survive(only) for _ in range(3)]
    verdicts = [[(trial["id"], trial["verdict"]) for trial in report["trials"]] for report in reports]
    advice = [[(advice["line"], advice["change"]) for advice in report["advice"]] for report in reports]
    assert verdicts[0] == verdicts[1] == verdicts[2]
    assert advice[0] == advice[1] == advice[2] != []
    cured = survive("survive.override.yaml", only)
    assert (cured["advice"], cured["exitStatus"]) == ([], 0)


@pytest.mark.parametrize(
    ("stack", "only", "file"),
    [
        ("one-replica", "kill", "kill-web"),
        ("no-rollback", "release", "release-web"),
        ("never-restarted", "kill", "kill-web"),
        ("rollback-at-once", "rollback", "rollback-web"),
        ("short-grace", "update", "update-web"),
        ("moving-data", "power", "power-manager-2"),
    ],
)
def test_the_lab_of_a_finding_fails_until_it_gets_the_override(stack: str, only: str, file: str) -> None:
    copy(stack)
    survive("--only", only)
    path = Path(f"survive-labs/{file}.yaml")
    before = lab("run", str(path))
    assert before.returncode == 1, before.stdout + before.stderr
    path.write_text(path.read_text().replace('"placement.yaml"', '"../survive.override.yaml", "placement.yaml"'))
    after = lab("run", str(path))
    assert after.returncode == 0, after.stdout + after.stderr
