"""lab run -- COMMAND on light machines: its environment, resets, terminals and signals."""

import json
import os
import pty
import signal
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest
from harness import eventually, sh

LAB = """
name: command
managers: 1
workers: 1
steps:
  - {on: worker-1, run: echo steps >marker}
"""


@pytest.fixture(autouse=True)
def nothing_remains(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    monkeypatch.chdir(tmp_path)
    Path("cluster.yaml").write_text(LAB)
    yield
    assert sh("lab ls --quiet; machine ls --quiet; virsh -c lxc:/// list --all --name") == ""
    assert list(Path(os.environ["MACHINE_STORAGE_PATH"]).rglob("*.run")) == []


def run(script: str, options: str = "", status: int = 0) -> str:
    Path("test.sh").write_text(script)
    return sh(f"lab run {options} cluster.yaml -- bash -ex test.sh", status=status)


def is_running(pid_file: str) -> bool:
    return Path("/proc", Path(pid_file).read_text().strip(), "exe").exists()


def test_the_environment_works_before_and_after_a_reset() -> None:
    run(
        """
        cd /
        check() {
            test "$(docker node ls --format '{{.Hostname}} {{.Status}}' | xargs)" = 'manager-1 Ready worker-1 Ready'
            test "$(ssh -F "$LAB_SSH_CONFIG" worker-1 cat marker)" = steps
            lab exec --on worker-1 -- ip address | grep " $LAB_ADDRESS_WORKER_1/"
            lab status --format json | grep -c '"fault"' | grep -x 0
        }
        check
        lab exec -- 'echo test >marker'
        lab fault cut worker-1 --for 1h
        docker-machine rm -y manager-1
        lab reset
        check
        """,
        options="--instance other",
    )


def test_a_reset_restarts_a_stack_and_repeats_the_steps_after_it() -> None:
    Path("compose.yaml").write_text(
        """
        name: shop
        services:
          db:
            image: busybox
            init: true
            command: sleep 1d
            volumes: ["data:/data"]
            deploy: {placement: {constraints: [node.role == worker]}}
          web: {image: whoami, ports: ["8080:80"], deploy: {replicas: 2}}
        volumes: {data: }
        """
    )
    seed = "docker exec $(docker ps -qf name=db) sh -c 'echo steps | tee -a /data/rows /dev/shm/cache'"
    # With images as small as these, new machines would be there sooner.
    steps = [{"deploy": "compose.yaml"}, {"on": "host", "run": "sleep 7"}, {"on": "worker-1", "run": seed}]
    Path("cluster.yaml").write_text(json.dumps({"name": "command", "managers": 1, "workers": 1, "steps": steps}))
    run(
        """
        db() { lab ssh command worker-1 -- "docker exec \\$(docker ps -qf name=db) sh -c '$1'"; }
        state() {
            db 'cat /data/rows /dev/shm/cache'
            docker stack ps shop --format '{{.Name}} {{.DesiredState}} {{.Error}}' | sort
            docker service ps shop_web --format '{{.Node}}' | sort
            docker info --format '{{.Swarm.Cluster.Spec.Orchestration.TaskHistoryRetentionLimit}}'
            curl -so /dev/null -w '%{http_code}\\n' "$LAB_ADDRESS_WORKER_1:8080"
            lab checkpoints --format json
        }
        state >first
        for damage in 'lab fault kill worker-1' 'docker-machine rm -y worker-1' 'lab fault cut worker-1'; do
            db 'echo test | tee -a /data/rows /dev/shm/cache'
            docker service rm shop_web
            $damage
            lab reset --format json | grep -Eo 'rewind|recreate' >>methods
            state | diff first -
        done
        """
    )
    assert Path("methods").read_text().split() == ["rewind", "recreate", "rewind"]


def test_of_two_resets_at_once_one_is_refused() -> None:
    run(
        """
        lab reset --format json >first 2>progress &
        until grep -q removing progress; do sleep 0.05; done
        lab reset --format json >second || test $? = 2
        wait $!
        lab exec --on worker-1 -- grep steps marker
        """
    )
    assert json.loads(Path("first").read_text())["method"] == "recreate"
    assert "another lab command" in json.loads(Path("second").read_text())["error"]


def test_a_failed_command_has_evidence_and_its_own_status() -> None:
    run("exit 7", options="--artifacts results --junit results.xml", status=7)
    (folder,) = Path("results").iterdir()
    assert "it was 7" in (folder / "failure.txt").read_text()
    assert "worker-1" in (folder / "swarm.txt").read_text()
    assert 'failures="1"' in Path("results.xml").read_text()


def test_the_next_run_removes_what_sigkill_leaves_during_a_reset() -> None:
    script = "lab checkpoint saved; (trap '' TERM; exec sleep 600) & echo $! >child; lab reset >progress & echo $$ >command; wait"
    with subprocess.Popen(["lab", "run", "cluster.yaml", "--", "bash", "-c", script]) as killed:
        eventually(lambda: Path("progress").exists() and "Starting the container" in Path("progress").read_text())
        killed.send_signal(signal.SIGKILL)
    eventually(lambda: not is_running("command"))
    assert "which an interrupted run has left" in run("true")
    assert not is_running("child")


def test_the_command_has_the_terminal_and_cleans_up_after_ctrl_c() -> None:
    script = "test -t 1; trap 'sleep 1; touch cleaned; exit' INT; touch asks; read -r word; echo $word >answer; sleep 600"
    process, terminal = pty.fork()
    if not process:
        os.execvp("lab", ["lab", "run", "cluster.yaml", "--", "bash", "-ec", script])
    # A full terminal would block the run.
    with subprocess.Popen(["cat"], stdin=terminal, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL):
        eventually(Path("asks").exists)
        os.write(terminal, b"typed\n")
        eventually(lambda: Path("answer").exists() and Path("answer").read_text() == "typed\n")
        os.write(terminal, b"\x03")
        assert os.waitstatus_to_exitcode(os.waitpid(process, 0)[1]) == 130
    assert Path("cleaned").exists()


def test_exec_outlives_a_power_failure_of_its_machine() -> None:
    """Commands share a connection, which docker-machine breaks without telling lab. No command runs twice."""
    run(
        """
        lab exec --on worker-1 -- true
        lab exec --on worker-1 -- 'echo once >>count; exit 255' || test $? = 255
        lab exec --on worker-1 -- 'echo cut >>count; sudo pkill -KILL -f "^sshd(-session)?: docker"; sleep 5' || test $? = 255
        lab exec --on worker-1 -- true
        docker-machine kill worker-1
        lab exec --on worker-1 --format json -- true | grep '"exit":255'
        docker-machine start worker-1
        test "$(lab exec --on worker-1 -- 'xargs <count')" = 'worker-1 | once cut'
        """
    )


@pytest.mark.parametrize(("setting", "subject"), [("swarmd", "swarmd"), ("engine", "Docker's Swarm mode")])
def test_the_first_line_says_whose_times_a_test_measures(setting: str, subject: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("LAB_TEST_ORCHESTRATOR", setting)
    Path("compose.yaml").write_text("services: {idle: {image: busybox, command: sleep 600}}")
    Path("cluster.yaml").write_text("{name: first, managers: 1}")
    Path("test_first.py").write_text(
        f"def test_it(swarm):\n    swarm['manager-1'].{'fail' if setting == 'engine' else 'succeed'}('pgrep -x swarmd')\n"
    )
    assert sh("lab try compose.yaml --workers 0").startswith(f"Times are those of {subject}")
    pytest_run = f"{sys.executable} -m pytest -q -p pytest_swarmlab.plugin --swarmlab cluster.yaml --swarmlab-spares 0"
    assert sh(pytest_run).startswith(f"swarmlab: times are those of {subject}")
