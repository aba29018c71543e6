"""Runs `lab try --survive`, and reads its report."""

import json
import shutil
import subprocess
from pathlib import Path
from typing import Any

STACKS = Path(__file__).parent / "stacks"
Report = dict[str, Any]


def lab(*arguments: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(["lab", *arguments], capture_output=True, text=True, timeout=3000, check=False)


def copy(stack: str) -> None:
    shutil.copy(STACKS / f"{stack}.yaml", "compose.yaml")


def survive(*arguments: str) -> Report:
    done = lab("try", "compose.yaml", *arguments, "--survive", "--format", "json")
    print(done.stderr)
    report: Report = json.loads(done.stdout)
    assert report["exitStatus"] == done.returncode
    assert [trial for trial in report["trials"] if trial["verdict"] == "error"] == []
    return report


def causes(report: Report) -> list[str]:
    return [f"{cause['kind']} {cause['subject']}".strip() for cause in report["causes"]]


def changes(report: Report) -> list[str]:
    return [f"{advice['service']} {advice['change']}" for advice in report["advice"]]


def assert_names_the_flaw(report: Report) -> None:
    """The comment `# flaw: WORDS` marks the line of the one advice that a stack needs."""
    lines = enumerate(Path("compose.yaml").read_text().splitlines(), 1)
    planted = [(number, line.split("# flaw: ")[1]) for number, line in lines if "# flaw: " in line]
    assert [(advice["file"], advice["line"]) for advice in report["advice"]] == [("compose.yaml", number) for number, _ in planted]
    for advice, (_, words) in zip(report["advice"], planted, strict=True):
        assert words in advice["flaw"]
