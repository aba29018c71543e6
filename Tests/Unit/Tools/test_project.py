"""Checks that this checkout keeps its promises: no test is left out, targets remain, and one file names the compiler."""

import re
import shutil
import subprocess
from pathlib import Path

import pytest
from harness import sh
from pytest_swarmlab.machine import STRICT
from runner.table import Table

ROOT = Path(__file__).resolve().parents[3]


@pytest.fixture(autouse=True)
def in_the_checkout(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(ROOT)


def tracked(*patterns: str) -> list[Path]:
    names = subprocess.run(["git", "ls-files", "-z", *patterns], capture_output=True, text=True, check=True).stdout.split("\0")
    return [Path(name) for name in names if Path(name).is_file()]


def listed(choice: str) -> list[list[str]]:
    return [line.split("\t") for line in sh(f"env -u MACHINE_LIGHT scripts/test/run {choice} --list").splitlines()]


def test_the_tiers_leave_no_test_lesson_or_lab_out() -> None:
    """Compares the tiers with what the sources define, which it finds without the table."""
    regular, long = listed("--all"), listed("--long")
    assert [name for _, seconds, name in long if seconds != "?" and float(seconds) > 3600] == []
    found = [(tier, name) for tier, _, name in regular + long]
    assert len(found) == len(set(found))
    names = {name for _, name in found}

    swift = sum(len(re.findall(r"^\s*@Test\b", file.read_text(), re.MULTILINE)) for file in tracked("Tests/*.swift"))
    assert sum(bool(re.match(r"\w+Tests\.", name)) for _, name in found) == swift
    defined = {
        f"{file}::{function}"
        for file in tracked("Tests/*.py", "integrations/*.py")
        for function in re.findall(r"^def (test_\w+)", re.sub(r'(?s)""".*?"""', "", file.read_text()), re.MULTILINE)
    }
    assert defined - {name.partition("[")[0] for name in names} == set()
    assert sorted(name for tier, _, name in regular if tier.startswith("lab")) == sorted(file.stem for file in tracked("labs/*.yaml"))
    assert {file.stem for file in tracked(":(glob)Tests/EndToEnd/HostSetup/*.sh")} <= names
    lessons = [file.stem for file in tracked("labs/*.yaml") if re.search(r"^lesson:", file.read_text(), re.MULTILINE)]
    assert lessons
    # The tier course has light machines, so only the tier lab-vm runs a lesson that needs virtual ones.
    unfollowed = [
        lesson for lesson in lessons if f"Tests/EndToEnd/WebUI/course.py::test_a_careless_learner_reaches_the_end[{lesson}]" not in names
    ]
    assert unfollowed == [lesson for lesson in lessons if ("lab-vm", lesson) in found]


def test_the_nightly_workflow_has_each_tier_with_long_tests() -> None:
    tiers = [name for name, tier in Table.read(ROOT).tiers.items() if tier.long]
    (matrix,) = re.findall(r"tier: \[(.*)]", Path(".github/workflows/nightly.yml").read_text())
    assert sorted(matrix.split(", ")) == sorted(tiers)


@pytest.mark.parametrize("workflow", sorted(file.name for file in (ROOT / ".github/workflows").iterdir()))
def test_a_workflow_has_pinned_runners_and_containers_that_reap_processes(workflow: str) -> None:
    text = Path(".github/workflows", workflow).read_text()
    assert "-latest" not in text
    assert text.count("container:") == len(re.findall(r"^ +options: --init ", text, re.MULTILINE)) > 0
    assert text.count("actions/prepare") == text.count("actions/save-cache\n        if: always()")


def test_the_help_fits_on_a_screen() -> None:
    lines = sh("make help").splitlines()
    assert len(lines) < 24
    assert max(map(len, lines)) <= 80
    assert [line.split()[0] for line in lines] == re.findall(r"^([a-z-]+):", Path("Makefile").read_text(), re.MULTILINE)


def test_every_dependency_has_an_exact_version() -> None:
    dependencies = re.findall(r"\.package\(url: .*", Path("Package.swift").read_text())
    assert dependencies
    assert [line for line in dependencies if "exact:" not in line] == []


def test_the_guest_image_of_the_build_has_the_name_that_machine_expects(tmp_path: Path) -> None:
    recipe = tmp_path / "images/node"
    shutil.copytree("images/node", recipe)
    (recipe / "build").write_text('#!/bin/sh\necho once >>"$MACHINE_CACHE_PATH/builds"\n')
    shutil.copytree("images/node", tmp_path / "images/containers")
    (tmp_path / "images/containers/build").write_text("#!/bin/sh\n")
    sh(f"install -D scripts/build/guest-image {tmp_path}/scripts/build/guest-image")
    variables = f"MACHINE_STORAGE_PATH={tmp_path}/store MACHINE_CACHE_PATH={tmp_path}/cache SWARMLAB_IMAGES={tmp_path}/images"
    for command in (f"{tmp_path}/scripts/build/guest-image", "bin/machine image build"):
        sh(f"{variables} {command}")
        assert (tmp_path / "cache/builds").read_text() == "once\n"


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
    (tmp_path / "Package.swift").write_text('at: "Sources/A"')
    for name, code in {"Low/a": 'struct A { let text = "B" }  // B', "High/b": "struct B { let a: A }"}.items():
        (tmp_path / "Sources/A" / name).parent.mkdir(parents=True)
        (tmp_path / f"Sources/A/{name}.swift").write_text(code)
    assert sh(f"scripts/lint/layers --list {tmp_path}") == "Sources/A: Low < High"
    (tmp_path / "Sources/A/Low/c.swift").write_text('let text = "\\(B())"')
    assert "Low uses High: Low/c.swift names B" in sh(f"scripts/lint/layers {tmp_path}", fails=True)
