"""Runs the commands of the README and of the tutorials as they are printed, each page in one shell."""

import os
import re
import subprocess
import sys
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[3]
PAGES = ["README.md", *sorted(str(page.relative_to(ROOT)) for page in ROOT.glob("docs/tutorials/*.md"))]
#: A comment before a block can say "not run: REASON", or "exit status N" for its last command.
BLOCK = re.compile(r"^(?:<!-- (?:(not run): .*|exit status (\d+)) -->\n)?```(console|sh)\n((?s:.*?))^```$", re.MULTILINE)
END = "--- exit status "


@dataclass
class Command:
    text: str
    status: int = 0
    #: The lines that the page shows. The output may have others between them.
    lines: list[str] = field(default_factory=list)


def commands_of(page: str) -> Iterator[Command]:
    for is_skipped, status, language, text in BLOCK.findall(page):
        block = [Command(text)] if language == "sh" else []
        for line in text.splitlines() if language == "console" else ():
            if line.startswith("$ "):
                block.append(Command(line.removeprefix("$ ")))
            else:
                block[-1].lines.append(line)
        block[-1].status = int(status or 0)
        yield from () if is_skipped else block


def pattern_of(line: str) -> str:
    """Returns a pattern in which times and addresses may differ, and "…" stands for any text."""
    parts = re.split(r"(…|(?:\d+ min )?[\d.]+ (?:ms|s)\b|\d+\.\d+\.\d+\.\d+| +)", line)
    changing = {"…": ".*", "s": r"(\d+ min|(\d+ min )?[\d.]+ m?s)", " ": " *"}
    return "".join(changing.get(part[-1], r"[\d.]+") if number % 2 else re.escape(part) for number, part in enumerate(parts))


def check(page: str, folder: Path) -> None:
    commands = list(commands_of(page))
    assert commands
    script = "".join(f'{command.text}\necho "{END}$?"\n' for command in commands)
    # The plugin is in this checkout, not installed.
    environment = {**os.environ, "PYTEST_PLUGINS": "pytest_swarmlab.plugin", "PATH": f"{Path(sys.executable).parent}:{os.environ['PATH']}"}
    shell = ["bash", "-o", "pipefail", "-c", script]
    output = subprocess.run(
        shell, cwd=folder, env=environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False
    ).stdout
    results = re.findall(rf"(.*?){END}(\d+)\n", output, re.DOTALL)
    assert len(results) == len(commands), output
    for command, (printed, status) in zip(commands, results, strict=True):
        print(f"$ {command.text}\n{printed}", end="")
        assert int(status) == command.status, f"{command.text} has another exit status"
        rest = iter(printed.splitlines())
        for line in command.lines:
            assert any(re.fullmatch(pattern_of(line), found.strip()) for found in rest), f"{command.text} does not print: {line}"


@pytest.mark.parametrize("page", PAGES)
def test_a_reader_gets_what_the_page_shows(page: str, tmp_path: Path) -> None:
    check((ROOT / page).read_text(), tmp_path)


@pytest.mark.parametrize("block", ["$ false", "$ echo 2/3\n3/3", "$ echo b; echo a\na\nb", "$ exit\n$ true"])
def test_a_wrong_page_fails(block: str, tmp_path: Path) -> None:
    check("```console\n$ echo a; echo 'in 1.5 s'\nin 20 ms\n```", tmp_path)
    with pytest.raises(AssertionError):
        check(f"```console\n{block}\n```", tmp_path)
