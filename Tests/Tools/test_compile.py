"""Tests scripts/build/compile with a mock of SwiftPM."""

import json
import os
import shutil
from pathlib import Path

import pytest
from harness import sh

COMPILE = Path(__file__).resolve().parents[2] / "scripts/build/compile"

# Compiles a dependency if its file is missing, and the sources that are newer than the program.
SWIFT = """#!/bin/bash
[[ $1 != --version ]] || exec echo "Swift version ${VERSION:-1}"
mkdir -p .build/debug
[[ -z $OFFLINE ]] || { echo 'error: cannot fetch'; exit 1; }
[[ -e .build/dependency ]] || { echo '[1/3] Compiling Dependency File.swift'; echo '[1/3] Compiling CLibrary file.c'; echo whole >.build/dependency; }
[[ $(<.build/dependency) == whole ]] || { echo "$PWD/Sources/a.swift:1:8: error: malformed compiled module"; exit 1; }
for file in Sources/*; do
    [[ $(<"$file") != mistake ]] || { echo "$PWD/$file:1:1: error: mistake"; exit 1; }
    [[ $(<"$file") != crash ]] || { echo "3.  While type-checking 'f()' (at $PWD/$file:1:1)"; exit 1; }
    [[ .build/debug/app -nt $file ]] || echo "[2/3] Compiling ${file##*/} File.swift"
done
sleep 0.05
cat Sources/* >.build/debug/app
"""


@pytest.fixture(autouse=True)
def two_clones(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("SWARMLAB_BUILD_CACHE", str(tmp_path / "cache"))
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")
    Path("swift").write_text(SWIFT)
    Path("swift").chmod(0o755)
    sh("mkdir -p one/Sources && touch one/Package.swift && echo a >one/Sources/a.swift && echo b >one/Sources/b.swift")
    assert build("one").splitlines() == ["[1] Compiling Dependency", "[2] Compiling a.swift", "[3] Compiling b.swift"]
    shutil.copytree("one/Sources", "two/Sources", copy_function=shutil.copy)


def build(clone: str, options: str = "", variables: str = "", fails: bool = False) -> str:
    return sh(f"{variables} {COMPILE} --package {clone} {options} {clone}/out app", fails)


def test_another_clone_compiles_only_what_differs_and_keeps_its_own_programs() -> None:
    Path("two/Sources/b.swift").write_text("c\n")
    assert build("two") == "Compiling b.swift"
    assert build("one") == ""
    assert (sh("cat one/out/app"), sh("cat two/out/app")) == ("a\nb", "a\nc")


def test_an_unknown_plan_compiles_our_sources_after_a_change_and_keeps_the_dependencies() -> None:
    sh("cd cache/*/package/.build && mkdir -p x-linux-gnu/debug && echo '{}' >x-linux-gnu/debug/description.json")
    shutil.copy("one/Package.swift", "two")
    assert build("two") == ""
    Path("two/Sources/b.swift").write_text("c\n")
    assert build("two").splitlines()[1:] == ["Compiling a.swift", "Compiling b.swift"]


@pytest.mark.parametrize(("options", "total"), [("", 3), ("--choose='--product my-app'", 2)])
def test_the_first_build_counts_the_modules_that_it_needs(options: str, total: int) -> None:
    dependencies = {"my_app": ["Library"], "other": ["Library"], "Library": []}
    commands = {name: {"moduleName": name, "sources": [], "inputs": [], "fileList": ""} for name in dependencies}
    Path("plan").write_text(json.dumps({"swiftCommands": commands, "targetDependencyMap": dependencies}))
    sh("cd cache/*/package/.build && rm -r debug && mkdir -p x-linux-gnu/debug && cp ../../../../plan x-linux-gnu/debug/description.json")
    assert build("two", options).startswith(f"[1 of {total}] Compiling")


def test_a_removed_file_is_not_compiled() -> None:
    Path("one/Sources/b.swift").unlink()
    build("one")
    assert sh("cat one/out/app") == "a"


def test_an_embedded_python_program_is_a_source() -> None:
    Path("one/Sources/c.py").write_text("c")
    build("one")
    assert sh("cat one/out/app") == "a\nb\nc"


def test_other_flags_and_another_toolchain_have_their_own_folders() -> None:
    assert "Compiling Dependency" in build("one", options="--flags=-g")
    assert "Compiling Dependency" in build("one", variables="VERSION=2")
    assert build("one") == ""


def test_a_damaged_folder_is_replaced() -> None:
    sh("for file in cache/*/package/.build/dependency; do echo half >$file; done")
    assert "Compiling Dependency" in build("two")
    assert sh("cat two/out/app") == "a\nb"


def test_a_mistake_is_shown_in_the_clone_and_keeps_the_folder() -> None:
    Path("two/Sources/a.swift").write_text("mistake")
    assert build("two", fails=True) == f"{Path.cwd()}/two/Sources/a.swift:1:1: error: mistake"
    assert build("two", fails=True).endswith("mistake")


def test_a_crash_of_the_compiler_in_a_source_keeps_the_folder() -> None:
    Path("two/Sources/a.swift").write_text("crash")
    assert "Compiling Dependency" not in build("two", fails=True)


def test_a_damaged_program_in_a_clone_is_replaced() -> None:
    Path("one/out/app").write_text("a")
    build("one")
    assert sh("cat one/out/app") == "a\nb"


def test_files_of_other_tests_do_not_start_the_compiler() -> None:
    sh("mkdir -p one/Tests/Page && touch one/Tests/durations.json one/Tests/Page/lesson.yaml")
    assert build("one", variables="OFFLINE=1") == ""
    sh("touch one/Tests/Page/PageTests.swift")
    build("one", variables="OFFLINE=1", fails=True)


def test_a_failure_of_another_cause_keeps_the_folder() -> None:
    build("two", variables="OFFLINE=1", fails=True)
    assert build("two") == ""
