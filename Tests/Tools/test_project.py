"""Checks that this checkout keeps its promises: no test is left out, targets remain, and one file names the compiler."""

import re
import subprocess
from pathlib import Path

import pytest
from harness import sh
from pytest_swarmlab.machine import STRICT
from runner.table import Table

ROOT = Path(__file__).resolve().parents[2]


@pytest.fixture(autouse=True)
def in_the_checkout(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(ROOT)


def tracked(*patterns: str) -> list[Path]:
    names = subprocess.run(["git", "ls-files", "-z", *patterns], capture_output=True, text=True, check=True).stdout.split("\0")
    return [Path(name) for name in names if Path(name).is_file()]


def test_the_slices_leave_no_test_lesson_or_lab_out() -> None:
    """Compares the slices with what the sources define, which it finds without the table."""
    rows = [line.split("\t") for line in sh("env -u MACHINE_LIGHT scripts/test/run --all --list").splitlines()]
    assert {number for number, *_ in rows} == {"all", *(str(number + 1) for number in range(Table.read(ROOT).slices))}
    found = [(tier, name) for _, tier, _, name in rows]
    assert len(found) == len(set(found)), "a test is in two slices"
    names = {name for _, name in found}

    swift = sum(len(re.findall(r"^\s*@Test\b", file.read_text(), re.MULTILINE)) for file in tracked("Tests/*.swift"))
    assert sum(bool(re.match(r"\w+Tests\.", name)) for _, name in found) == swift
    defined = {
        f"{file}::{function}"
        for file in tracked("Tests/*.py", "integrations/*.py")
        for function in re.findall(r"^def (test_\w+)", re.sub(r'(?s)""".*?"""', "", file.read_text()), re.MULTILINE)
    }
    assert defined - {name.partition("[")[0] for name in names} == set()
    assert sorted(name for tier, name in found if tier.startswith("lab")) == sorted(file.stem for file in tracked("labs/*.yaml"))
    assert {file.stem for file in tracked(":(glob)Tests/Computers/*.sh")} <= names
    lessons = [file.stem for file in tracked("labs/*.yaml") if re.search(r"^lesson:", file.read_text(), re.MULTILINE)]
    assert lessons
    # The tier course has light machines, so only the tier lab-vm runs a lesson that needs virtual ones.
    unfollowed = [lesson for lesson in lessons if f"Tests/Page/course.py::test_a_student_can_do_the_lesson[{lesson}]" not in names]
    assert unfollowed == [lesson for lesson in lessons if ("lab-vm", lesson) in found]


def test_the_table_of_folders_is_up_to_date() -> None:
    table = Table.read(ROOT)
    assert [folder for folder in table.folders if not Path(folder).exists()] == []
    assert [file for file in tracked("Sources", "images", "labs", "page") if not table.covering(str(file))] == []
    reachable = {name for names in table.folders.values() for name in names}
    assert [name for name, tier in table.tiers.items() if tier.always is not True and name not in reachable] == []


def test_the_help_fits_on_a_screen() -> None:
    lines = sh("make help").splitlines()
    assert len(lines) < 24
    assert max(map(len, lines)) <= 80
    assert [line.split()[0] for line in lines if line.startswith("test")] == ["test-unit", "test", "test-changed", "test-all"]


def test_every_file_names_the_same_compiler() -> None:
    mention = re.compile(r"(?:swift-tools-version: |swift:|\bSwift(?:]\(\S+\))? )(\d+\.\d+)")
    files = tracked("*.md", "*.yml", ".devcontainer", "Package.swift", "Makefile", "scripts")
    found = {(str(file), version) for file in files for version in mention.findall(file.read_text())}
    assert {"README.md", "Package.swift", ".github/workflows/ci.yml", ".devcontainer/devcontainer.json"} <= {file for file, _ in found}
    assert {(file, version) for file, version in found if version != Path(".swift-version").read_text().strip()} == set()


def test_an_experimental_interface_has_a_guard_or_an_exact_version() -> None:
    manifest = Path("Package.swift").read_text()
    for file in tracked("Sources/*.swift"):
        for guard, module in re.findall(r"(#if compiler\(<.*\n *)?@_spi\(\w+\) import (\w+)", file.read_text()):
            package = re.search(rf'\.product\(name: "{module}", package: "([^"]+)"', manifest)
            assert f'/{package[1]}", exact:' in manifest if package else guard, f"{file} imports an SPI of {module}"


def anchors(page: Path) -> set[str]:
    """Returns the IDs that GitHub gives to the headings of a page."""
    text = re.sub(r"(?s)```.*?```", "", page.read_text())
    return {re.sub(r"[^\w -]", "", title.lower()).replace(" ", "-") for title in re.findall(r"^#+ (.*)", text, re.MULTILINE)}


def test_the_links_of_the_manual_lead_somewhere() -> None:
    broken = []
    for page in tracked("*.md"):
        for path, anchor in re.findall(r"]\((?!\w+:)([^)#\s]*)#?([^)\s]*)\)", re.sub(r"(?s)```.*?```|`[^`\n]*`", "", page.read_text())):
            target = page.parent / path if path else page
            if not target.exists() or (anchor and anchor not in anchors(target)):
                broken.append(f"{page}: {path}#{anchor}")
    assert broken == []


def test_the_index_of_the_manual_has_every_page() -> None:
    index = Path("docs/README.md").read_text()
    pages = tracked(*(f"docs/{part}/*.md" for part in ("tutorials", "guides", "reference", "internals")))
    assert pages
    assert [page for page in pages if f"({page.relative_to('docs')})" not in index] == []


def test_the_plugin_is_as_strict_as_a_lab_file() -> None:
    """The plugin is a package of its own, so it has a copy of the script."""
    (script,) = tracked("Sources/*/strict.sh")
    assert f"{script.read_text().splitlines()[-1]}; " == STRICT


def test_folders_that_use_each_other_are_reported(tmp_path: Path) -> None:
    (tmp_path / "Package.swift").write_text('path: "Sources/A"')
    for name, code in {"Low/a": 'struct A { let text = "B" }  // B', "High/b": "struct B { let a: A }"}.items():
        (tmp_path / "Sources/A" / name).parent.mkdir(parents=True)
        (tmp_path / f"Sources/A/{name}.swift").write_text(code)
    assert sh(f"scripts/lint/layers --list {tmp_path}") == "Sources/A: Low < High"
    (tmp_path / "Sources/A/Low/c.swift").write_text('let text = "\\(B())"')
    assert "Low uses High: Low/c.swift names B" in sh(f"scripts/lint/layers {tmp_path}", fails=True)
