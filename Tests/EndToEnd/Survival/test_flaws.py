"""All trials on each stack of the folder `stacks`."""

from pathlib import Path

import pytest
from attempts import STACKS, assert_names_the_flaw, causes, changes, copy, survive


@pytest.mark.parametrize("stack", sorted(file.stem for file in STACKS.glob("*.yaml")))
def test_a_stack_gets_the_advice_for_its_flaw_and_no_other(stack: str) -> None:
    copy(stack)
    report = survive()
    assert_names_the_flaw(report)
    assert report["advice"] or report["exitStatus"] != 1


@pytest.mark.parametrize("stack", sorted(file.stem for file in STACKS.glob("*.yaml")))
def test_the_quick_plan_names_the_causes_of_the_thorough_one(stack: str) -> None:
    copy(stack)
    quick, thorough = survive("--no-advice"), survive("--no-advice", "--thorough")
    assert causes(quick) == causes(thorough)


def test_three_runs_agree_and_the_override_ends_all_advice() -> None:
    Path("compose.yaml").write_text((STACKS.parent / "shop" / "compose.yaml").read_text())
    reports = [survive() for _ in range(3)]
    assert causes(reports[0]) == causes(reports[1]) == causes(reports[2])
    assert changes(reports[0]) == changes(reports[1]) == changes(reports[2]) != []
    cured = survive("survive.override.yaml")
    assert (cured["causes"], cured["exitStatus"]) == ([], 0)
