"""Tests scripts/build/compile with a mock of SwiftPM."""

import os
import shutil
from pathlib import Path

import pytest
from harness import sh

COMPILE = Path(__file__).resolve().parents[3] / "scripts/build/compile"

# Compiles a dependency if its file is missing, and the sources that are newer than the program.
SWIFT = """#!/bin/bash
[[ $1 != --version ]] || exec echo "Swift version ${VERSION:-1}"
mkdir -p .build/debug
[[ -z $OFFLINE ]] || { echo 'error: cannot fetch'; exit 1; }
[[ -e .build/dependency ]] || { echo '[1/3] Compiling Dependency File.swift'; echo '[1/3] Compiling CLibrary file.c'; echo whole >.build/dependency; }
[[ $(<.build/dependency) == whole ]] || { echo "$PWD/Sources/a.swift:1:8: error: malformed compiled module"; exit 1; }
for file in Sources/*; do
    [[ $(<"$file") != mistake ]] || { echo "$PWD/$file:1:1: error: mistake"; exit 1; }
    [[ $(<"$file") != unlinked ]] || { echo 'ld.lld: error: undefined symbol: f'; exit 1; }
    [[ $(<"$file") != crash ]] || { echo "3.  While type-checking 'f()' (at $PWD/$file:1:1)"; exit 1; }
    [[ ! .build/debug/app -nt $file ]] || continue
    echo "[2/3] Compiling ${file##*/} File.swift"
    [[ $(<"$file") != deprecated ]] || echo "$PWD/$file:1:1: warning: deprecated"
done
sleep 0.05
cat Sources/* >.build/debug/app
sleep 0.05
"""


@pytest.fixture(autouse=True)
def two_clones(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("SWARMLAB_BUILD_CACHE", str(tmp_path / "cache"))
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")
    Path("swift").write_text(SWIFT)
    Path("swift").chmod(0o755)
    sh("mkdir -p one/Sources && touch one/Package.swift && echo a >one/Sources/a.swift && echo b >one/Sources/b.swift")
    assert build("one").splitlines() == ["Compiling Dependency", "Compiling a.swift", "Compiling b.swift"]
    shutil.copytree("one/Sources", "two/Sources", copy_function=shutil.copy)


def build(clone: str, options: str = "", variables: str = "", fails: bool = False) -> str:
    return sh(f"{variables} {COMPILE} --package {clone} {options} {clone}/out app", fails)


def test_another_clone_compiles_only_what_differs_and_keeps_its_own_programs() -> None:
    Path("two/Sources/b.swift").write_text("c\n")
    assert build("two") == "Compiling b.swift"
    assert build("one") == ""
    assert (sh("cat one/out/app"), sh("cat two/out/app")) == ("a\nb", "a\nc")


def test_warnings_fail_every_build_that_denies_them() -> None:
    Path("two/Sources/a.swift").write_text("deprecated")
    assert "warning: deprecated" in build("two")
    shutil.rmtree("two/out")
    for _ in range(2):
        assert "warning: deprecated" in build("two", "--deny-warnings", fails=True)
    Path("two/Sources/a.swift").write_text("a")
    build("two", "--deny-warnings")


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


@pytest.mark.parametrize("source", ["crash", "unlinked"])
def test_a_compiler_crash_or_a_missing_symbol_keeps_the_folder(source: str) -> None:
    Path("two/Sources/a.swift").write_text(source)
    assert "Compiling Dependency" not in build("two", fails=True)


def test_a_damaged_program_in_a_clone_is_replaced() -> None:
    Path("one/out/app").write_text("a")
    build("one")
    assert sh("cat one/out/app") == "a\nb"


def test_files_of_other_tests_do_not_start_the_compiler() -> None:
    sh("mkdir -p one/Tests/EndToEnd/WebUI && touch one/Tests/durations.json one/Tests/EndToEnd/WebUI/lesson.yaml")
    assert build("one", variables="OFFLINE=1") == ""
    sh("touch one/Tests/EndToEnd/WebUI/PageTests.swift")
    build("one", variables="OFFLINE=1", fails=True)


def test_a_failure_of_another_cause_keeps_the_folder() -> None:
    build("two", variables="OFFLINE=1", fails=True)
    assert build("two") == ""
