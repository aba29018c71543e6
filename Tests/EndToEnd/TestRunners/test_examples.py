"""The examples for Go, Node and Molecule, as their first lines say to run them."""

import os
import re
import shutil
from pathlib import Path

import pytest
from harness import sh

EXAMPLES = Path(__file__).resolve().parents[3] / "integrations/examples"
FILES = {"go": "shop_test.go", "node": "shop.test.js", "molecule": "molecule/default/molecule.yml"}
# Text that a runner prints only after its last test has passed.
PASSED = {"go": r"ok\s+example.com/shop", "node": r"pass 2", "molecule": r"cleanup.*Executed: Successful"}


@pytest.fixture(autouse=True)
def examples(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    shutil.copytree(EXAMPLES, tmp_path, dirs_exist_ok=True)
    monkeypatch.chdir(tmp_path)
    # Ansible needs the Python beside it, and Go may not download anything.
    monkeypatch.setenv("PATH", f"{os.environ['RUNNERS']}:{os.environ['PATH']}")
    monkeypatch.setenv("GOTOOLCHAIN", "local")
    monkeypatch.setenv("LC_ALL", "C.UTF-8")
    monkeypatch.setenv("NO_COLOR", "1")


def command(runner: str) -> str:
    match = re.search(r"with: (lab run .*)", Path(runner, FILES[runner]).read_text())
    assert match
    return f"cd {runner} && {match[1]} </dev/null"


@pytest.mark.parametrize("runner", FILES)
def test_the_example_passes(runner: str) -> None:
    assert re.search(PASSED[runner], sh(command(runner), timeout=1200))
    assert sh("lab ls --quiet") == ""


@pytest.mark.parametrize("runner", FILES)
def test_the_example_finds_a_service_that_is_bound_to_one_node(runner: str) -> None:
    with Path("compose.yaml").open("a") as compose:
        compose.write("      placement: {constraints: [node.hostname == worker-1]}\n")
    sh(rf"find {runner} -type f -exec sed -i 's/\b2m\b/30s/' {{}} +")
    assert "no suitable node" in sh(command(runner), fails=True, timeout=1200)
    assert sh("lab ls --quiet") == ""


def test_go_passes_on_virtual_machines_with_the_swarm_mode_of_docker() -> None:
    assert sh("cd go && gofmt -l . && go vet ./...") == ""
    line = command("go").replace("lab run", "lab run --format json")
    output = sh(f"export MACHINE_LIGHT=0 LAB_TEST_ORCHESTRATOR=engine; {line}", timeout=2400)
    assert re.search(PASSED["go"], output)
    assert '"orchestrator":"engine"' in output
