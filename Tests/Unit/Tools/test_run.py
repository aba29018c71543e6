"""Tests scripts/test/run, in a checkout with made-up tests."""

import json
import os
import re
import shlex
import shutil
import signal
import subprocess
import sys
from pathlib import Path

import pytest
from harness import eventually

ROOT = Path(__file__).resolve().parents[3]

# Stands in for a bundle of Swift tests, whose names say what they do.
BUNDLE = """#!/usr/bin/env python3
import json, re, sys
def values(option): return [b for a, b in zip(sys.argv, sys.argv[1:]) if a == option]
names = open("swift-tests").read().splitlines()
if "--list-tests" in sys.argv: sys.exit(print(*names, sep="\\n"))
stream, status = open(values("--event-stream-output-path")[0], "w"), 0
def event(kind, test, **more):
    print(json.dumps({"kind": "event", "payload": {"kind": kind, "testID": test, "instant": {"absolute": 1}, **more}}), file=stream)
for test in (f"{name}/File.swift:1:2" for name in names):
    if not any(re.search(pattern, test) for pattern in values("--filter")): continue
    print("ran", test)
    if "is skipped" in test: event("testSkipped", test); continue
    event("testStarted", test)
    if "crashes" in test: stream.write('{"kind": "ev'); sys.exit(139)
    if "fails" in test: event("issueRecorded", test, issue={"isKnown": False}); status = 1
    if "leaks" in test: status = 1
    event("testEnded", test)
sys.exit(status)
"""
PREPARE = """#!/bin/sh
[ $1 != broken ] || { echo 'error: does not compile'; exit 1; }
echo $1 >>prepared
"""
FAILS_ONCE = "echo $SWARMLAB_FIRST_SEED >>seeds; [ $(wc -l <seeds) = 2 ]"


class Checkout:
    def __init__(self, root: Path) -> None:
        self.root = root
        for folder in ("scripts/test/runner", "Tests/Support/harness"):
            shutil.copytree(ROOT / folder, root / folder)
        shutil.copy(ROOT / "scripts/test/run", root / "scripts/test")
        self.write("scripts/build/python-tools", f"#!/bin/sh\necho {Path(sys.executable).parent}")
        self.write(".build/programs/swarmlabPackageTests.xctest", BUNDLE)
        self.write("scripts/test/prepare", PREPARE)
        self.write("Tests/durations.json", "{}")
        self.write(".gitignore", "__pycache__\n.build\nprepared\nseeds\nran\nstop\n")
        subprocess.run(["git", "init"], cwd=root, check=True, capture_output=True)

    def write(self, path: str, text: str) -> None:
        file = self.root / path
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(text)
        file.chmod(0o755)

    def define(self, needs: str = "", **tiers: str) -> None:
        tables = (f'[tiers.{name}]\nabout = ""\nroot = false\n{keys}\n' for name, keys in tiers.items())
        self.write("Tests/tiers.toml", "".join(table if "needs" in table else f'{table}needs = "{needs}"\n' for table in tables))

    def run(self, *options: str, status: int = 0) -> str:
        command = [str(self.root / "scripts/test/run"), *options]
        done = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=300, check=False)
        assert done.returncode == status, done.stdout
        return done.stdout

    def listed(self, *options: str) -> list[str]:
        return re.findall(r"^\S+\t[?.\d]+\t(.*)", self.run("--list", *options), re.MULTILINE)

    def ran(self, *options: str, status: int = 0) -> str:
        """Runs tests of `noting`, and returns their names in alphabetical order."""
        self.write("ran", "")
        self.run(*options, status=status)
        return "".join(sorted((self.root / "ran").read_text()))


def noting(names: str) -> str:
    """Returns a test for each letter. It notes that it has run, and fails if the file `stop` has its letter."""
    return "commands = { " + ", ".join(f"{name} = 'printf {name} >>ran; ! grep -sq {name} stop'" for name in names) + " }"


@pytest.fixture
def checkout(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Checkout:
    monkeypatch.delenv("SWARMLAB_PROGRAMS", raising=False)
    monkeypatch.delenv("SWARMLAB_BUILD_CACHE", raising=False)
    return Checkout(tmp_path)


def test_a_failed_test_fails_the_run_and_is_not_repeated(checkout: Checkout) -> None:
    checkout.define(needs="once", one=f"commands = {{ flaky = '{FAILS_ONCE}', fine = 'true' }}")
    assert checkout.run("--all", "--seed=100", status=1).endswith("\n1 passed, 1 failed\n")
    assert (checkout.root / "seeds").read_text() == "100\n"
    assert (checkout.root / "prepared").read_text() == "once\n"


@pytest.mark.parametrize("shell", [None, "/usr/bin/fish"])
def test_tests_get_bash_whatever_the_shell_of_the_caller(checkout: Checkout, monkeypatch: pytest.MonkeyPatch, shell: str | None) -> None:
    monkeypatch.delenv("SHELL", raising=False)
    if shell:
        monkeypatch.setenv("SHELL", shell)
    checkout.define(one="commands = { shell = 'printenv SHELL >shell' }")
    checkout.run("--all")
    assert (checkout.root / "shell").read_text() == "/bin/bash\n"


def test_an_unstable_test_is_repeated_once_with_the_same_seed(checkout: Checkout) -> None:
    checkout.define(one=f"commands = {{ flaky = '{FAILS_ONCE}' }}\nunstable = {{ flaky = 'the reason' }}")
    assert "UNSTABLE one: flaky passed only when it was repeated: the reason" in checkout.run("--all", "--seed", "7")
    assert (checkout.root / "seeds").read_text() == "7\n7\n"
    assert "FAILED one: flaky" in checkout.run("--all", "--again", "--seed=100", status=1)
    assert (checkout.root / "seeds").read_text() == "7\n7\n100\n100\n"


@pytest.mark.parametrize(
    ("keys", "message"),
    [
        ("always = true\nunstable = { a = 'slow' }", "never repeated"),
        ("unstable = { a = ' ' }", "has no reason"),
        ("unstable = { a = 'x', b = 'x', c = 'x', d = 'x', e = 'x', f = 'x' }", "more than 5"),
        ("unstable = { renamed = 'slow' }", "no test that matches"),
        ("always = ['renamed']", "no test that matches"),
        ("long = ['renamed']", "no test that matches"),
        ("always = true\nneeds = 'second-build'", "cannot always run it"),
        ("allways = true", "wrong key"),
    ],
)
def test_a_mistake_in_the_table_is_refused(checkout: Checkout, keys: str, message: str) -> None:
    checkout.define(one=f"commands = {{ a = 'true' }}\n{keys}")
    assert message in checkout.run("--all", status=64)


@pytest.mark.parametrize("choice", ["--tier=two", "--filter=b", "--filter=(", "--seed=x", "--minutes=-1", "--long"])
def test_a_wrong_choice_is_refused(checkout: Checkout, choice: str) -> None:
    checkout.define(one="commands = { a = 'true' }")
    assert checkout.run(choice, status=64).startswith("test/run: ")


@pytest.mark.parametrize(("action", "failed"), [("fails", 1), ("is skipped", 1), ("crashes", 2), ("leaks", 3)])
def test_a_swift_test_passes_only_if_it_ran_to_its_end(checkout: Checkout, action: str, failed: int) -> None:
    checkout.write("swift-tests", f"M.Suite/first()\nM.Suite/`it's a+b, and {action}`(_:)\nM.Suite/last()")
    checkout.define(one="swift = ''")
    output = checkout.run("--all", status=1)
    assert output.endswith(f"\n{3 - failed} passed, {failed} failed\n")
    command = re.search(rf"{action}`\(_:\)\n    make test (.*)", output)
    assert command
    options = [f"--{word.partition('=')[0].lower()}={word.partition('=')[2]}" for word in shlex.split(command[1])]
    assert checkout.run(*options, status=1).partition("==> Job")[0].count("ran M.Suite") == 1


def test_a_swift_test_runs_in_one_tier(checkout: Checkout) -> None:
    checkout.write("swift-tests", "M.Bed/a()\nM.BedLike/a()\nM.Plain/a()\nM.Plain/aLong()\nN.Plain/a()")
    checkout.define(bed="swift = 'Bed/|Long'", unit="swift = ''")
    assert re.findall(r"ran (\S+)/File", checkout.run("--tier=unit")) == ["M.BedLike/a()", "M.Plain/a()", "N.Plain/a()"]
    assert re.findall(r"ran (\S+)/File", checkout.run("--tier=bed")) == ["M.Bed/a()", "M.Plain/aLong()"]


def test_a_python_test_passes_only_if_it_ran_and_cleaned_up(checkout: Checkout) -> None:
    checkout.write(
        "Tests/test_it.py",
        "import pytest\n@pytest.fixture\ndef leak():\n    yield\n    assert False\n"
        "def test_passes(): pass\ndef test_fails(): assert False\ndef test_skips(): pytest.skip()\ndef test_leaks(leak): pass\n",
    )
    checkout.define(one="pytest = ['Tests/test_it.py']")
    assert re.findall(r"^FAILED one: .*::(\w+)", checkout.run("--all", status=1), re.MULTILINE) == [
        "test_fails",
        "test_skips",
        "test_leaks",
    ]
    assert "3 deselected" in checkout.run("--filter=passes")


def test_a_file_runs_in_the_first_tier_that_has_it(checkout: Checkout) -> None:
    for name in "abc":
        checkout.write(f"labs/{name}.yaml", "")
    each = "each = 'labs/*.yaml'\ncommand = 'true {}'"
    checkout.define(some=f"{each}\nonly = ['b']", others=each)
    assert (checkout.listed("--tier", "some"), checkout.listed("--tier", "others")) == (["b"], ["a", "c"])
    checkout.define(some=f"{each}\nonly = ['d']")
    assert "has no file d" in checkout.run("--all", status=64)


def test_the_tests_of_a_failed_build_have_failed(checkout: Checkout) -> None:
    checkout.define(needs="broken", one="commands = { a = 'true' }")
    assert re.search(r"Errors of one\nerror: does not compile(.|\n)*0 passed, 1 failed", checkout.run("--all", status=1))


def test_the_fixed_tests_run_always_and_the_others_as_far_as_the_time_allows(checkout: Checkout) -> None:
    checkout.write("Tests/durations.json", '{"one": {"a": 900, "b": 1, "c": 900}}')
    checkout.define(one=f"{noting('abcd')}\nalways = ['a']\nlong = ['d']", two=f"{noting('e')}\nneeds = 'second-build'")
    assert checkout.ran() == "a"
    assert checkout.ran("--minutes=0") == ""
    assert checkout.ran("--minutes=10") == "b"
    assert checkout.ran("--minutes=20") == "bc"
    assert checkout.ran("--all", "--again") == "abce"
    assert checkout.ran("--long") == "d"


def test_the_oldest_pass_comes_first_and_a_failed_test_stays_oldest(checkout: Checkout) -> None:
    checkout.define(one=noting("abcd"))
    for name in "cab":
        checkout.run(f"--filter={name}")
    assert checkout.listed("--minutes=20") == ["d", "c", "a", "b"]
    checkout.run("--filter=d")
    checkout.write("stop", "b")
    checkout.run("--filter=b", status=1)
    assert checkout.listed("--minutes=20") == ["b", "c", "a", "d"]


def test_each_run_draws_its_seed_and_its_order_and_prints_how_to_repeat_them(checkout: Checkout) -> None:
    checkout.define(one=noting("abcdefghijklmnop"), seed="commands = { seed = 'echo $SWARMLAB_FIRST_SEED >>seeds' }")
    assert checkout.listed("--minutes=20") != checkout.listed("--minutes=20")
    assert checkout.listed("--minutes=20", "--seed=5") == checkout.listed("--minutes=20", "--seed=5")
    printed = [re.findall(r"SEED=(\d+)", checkout.run("--tier=seed"))[0] for _ in range(2)]
    assert printed == (checkout.root / "seeds").read_text().split()
    assert printed[0] != printed[1]


def test_all_tests_continue_until_the_sources_or_their_settings_change(checkout: Checkout, monkeypatch: pytest.MonkeyPatch) -> None:
    checkout.define(one=noting("abc"))
    checkout.write("stop", "b")
    assert checkout.ran("--all", "--record", status=1) == "abc"
    checkout.write("stop", "")
    assert checkout.ran("--all") == "b"
    assert "0 of 3 tests; the others have passed" in checkout.run("--all")
    checkout.write("Sources/né w", "")
    assert checkout.ran("--all") == "abc"
    monkeypatch.setenv("ORCHESTRATORS", "other")
    assert checkout.ran("--all") == "abc"


def test_a_pass_during_an_edit_counts_for_neither_sources(checkout: Checkout) -> None:
    checkout.define(one="commands = { a = 'printf a >>ran; touch edited' }")
    assert checkout.ran("--all") == "a"
    (checkout.root / "edited").unlink()
    assert checkout.ran("--all") == "a"
    assert checkout.ran("--all") == "a"


def test_a_search_gets_files_that_another_tier_has(checkout: Checkout) -> None:
    for name, text in {"a": "lesson:", "b": "lesson:", "c": "# no lesson:"}.items():
        checkout.write(f"labs/{name}.yaml", text)
    each = "each = 'labs/*.yaml'\ncommand = 'true {}'"
    checkout.define(labs=each, search=f"{each}\nlong = true\ncontaining = '^lesson:'\nwithout = ['b']")
    assert (checkout.listed("--all"), checkout.listed("--long")) == (["a", "b", "c"], ["a"])


def test_only_the_times_of_passed_tests_are_recorded(checkout: Checkout) -> None:
    checkout.write("Tests/durations.json", '{"one": {"renamed": 5}, "other": {"kept": 6}}')
    checkout.define(one="commands = { good = 'true', bad = 'false' }", other="commands = { kept = 'true' }")
    checkout.run("--tier=one", "--record", status=1)
    times = json.loads((checkout.root / "Tests/durations.json").read_text())
    assert (list(times["one"]), times["other"]) == (["good"], {"kept": 6})


def test_an_interruption_waits_until_the_jobs_have_cleaned_up(checkout: Checkout) -> None:
    checkout.define(one="""commands = { a = "trap 'sleep 1; touch cleaned; exit 1' TERM; sleep 600 & touch begun; wait" }""")
    with subprocess.Popen([checkout.root / "scripts/test/run", "--all"]) as run:
        eventually((checkout.root / "begun").exists)
        os.kill(run.pid, signal.SIGTERM)
        assert run.wait(300) == 130
    assert (checkout.root / "cleaned").exists()
