"""The scripts of the jobs for GitHub and GitLab, after the installation. The tier host-setup runs them as an ordinary user."""

import json
import os
from pathlib import Path

import pytest
import yaml  # type: ignore[import-untyped]
from harness import sh

INTEGRATIONS = Path(__file__).resolve().parents[3] / "integrations"

# Installs nothing, and answers `lab advise` with $ADVICE. The runs use light machines, and report the job's choice.
STAND_INS = r"""
gh() { :; }
sudo() { [[ $* != *-env* && $* != *' lab '* ]]; }
lab() {
    case $1 in
    --version) echo 0.1.0 ;;
    advise) echo "$ADVICE" ;;
    *) echo "MACHINE_LIGHT is $MACHINE_LIGHT"; MACHINE_LIGHT=1 command lab "$@" ;;
    esac
}
"""


def github() -> str:
    steps = yaml.safe_load((INTEGRATIONS / "github/action.yml").read_text())["runs"]["steps"]
    start = "export RUNNER_TEMP=$PWD GITHUB_ENV=variables GITHUB_OUTPUT=outputs LAB=lab.yaml COMMAND='docker node ls'; touch variables"
    return "\nset -a; . ./variables; set +a\n".join([start, *(step["run"] for step in steps if "run" in step)])


def gitlab(before_script: list[str] | None = None) -> str:
    job = yaml.safe_load((INTEGRATIONS / "gitlab/swarmlab.yml").read_text())[".swarmlab"]
    variables = job["variables"] | {"LAB_OPTIONS": "-- docker node ls"}
    exports = [f'export {name}="{value}"' for name, value in variables.items()]
    return "\n".join(["CI_JOB_ID=7", *exports, *(before_script or job["before_script"]), *job["script"]])


@pytest.mark.parametrize("job", ["github", "gitlab"])
def test_a_job_chooses_its_machines_and_runs_a_command(job: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    monkeypatch.delenv("MACHINE_LIGHT")
    Path("lab.yaml").write_text("{name: job, managers: 1}")
    Path("job.sh").write_text(STAND_INS + (github() if job == "github" else gitlab()))
    for variables, line, is_light in [
        ("ADVICE=virtual", "uses virtual machines", 0),
        ("ADVICE=light", "uses light machines", 1),
        ("ADVICE=light MACHINE_LIGHT=0", "follows MACHINE_LIGHT=0", 0),
    ]:
        output = sh(f"rm -f variables; {variables} bash -e -o pipefail job.sh")
        assert line in output
        assert f"MACHINE_LIGHT is {is_light}" in output
        assert "Leader" in output


def test_a_gitlab_job_may_replace_the_preparation(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    Path("lab.yaml").write_text("{name: job, managers: 1}")
    Path("job.sh").write_text(STAND_INS + gitlab(before_script=["export MACHINE_LIGHT=1"]))
    assert "Leader" in sh("bash -e -o pipefail job.sh")


def test_the_advice_follows_the_test_of_kvm() -> None:
    advice = sh("lab advise")
    verdict = Path(os.environ["MACHINE_CACHE_PATH"], "acceleration.json")
    assert advice == ("virtual" if verdict.exists() and json.loads(verdict.read_text())["works"] else "light")
