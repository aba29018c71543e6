"""Tests of own images and Compose files on light machines. The tier `stacks` runs them in a test environment."""

import subprocess
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from pytest_swarmlab import CommandFailed, Swarm

COMPOSE = """
name: shop
services:
  web:
    image: whoami
    environment: {GREETING: "${GREETING}"}
    ports: [{target: 80, published: "8080"}]
    depends_on: {migrate: {condition: service_completed_successfully}}
    configs: [motd]
  cache: {image: busybox, command: sleep 600}
  migrate:
    extends: cache
    env_file: .env
    configs: [motd]
    command: [sh, -c, 'test "$$GREETING" = hello && grep hello /motd']
  reader: {image: busybox, command: 'sh -c "grep hello /conf/motd && sleep 600"', volumes: ['./conf:/conf:ro'], networks: [shared]}
  bound: {image: busybox, entrypoint: [], command: 'sh -c "grep hello /d/motd && sleep 600"', volumes: ['data:/d']}
volumes: {data: {driver_opts: {type: none, o: bind, device: ./conf}}}
configs: {motd: {content: $GREETING}}
networks: {shared: {external: true}}
"""


def attempt(file: Path) -> subprocess.CompletedProcess[str]:
    return subprocess.run(["lab", "try", str(file)], capture_output=True, text=True, timeout=400, check=False)


def test_a_compose_file_runs_as_it_is(tmp_path: Path) -> None:
    file = tmp_path / "compose.yaml"
    file.write_text(COMPOSE)
    (tmp_path / ".env").write_text('GREETING="hello"\n')
    (tmp_path / "conf.prod").mkdir()
    (tmp_path / "conf").symlink_to("conf.prod")
    (tmp_path / "conf" / "motd").write_text("hello\n")
    done = attempt(file)
    assert done.returncode == 0, done.stderr
    assert "shop_web runs (1/1)  http://192.168." in done.stdout
    assert "shop_cache runs (1/1)" in done.stdout
    assert "shop_reader runs (1/1)" in done.stdout
    assert "shop_bound runs (1/1)" in done.stdout
    assert "shop_migrate has finished (1/1)" in done.stdout


def test_a_stack_that_is_removed_during_its_deployment_does_not_run(swarm: Swarm, tmp_path: Path) -> None:
    (tmp_path / "compose.yaml").write_text("services: {late: {image: busybox, deploy: {placement: {constraints: [node.labels.a==b]}}}}")
    with ThreadPoolExecutor() as pool:
        deployment = pool.submit(swarm.lab, "deploy", "--name=gone", "--timeout=30s", f"--compose-file={tmp_path}/compose.yaml")
        swarm["manager-1"].succeed("until docker service rm gone_late; do sleep 0.1; done")
    with pytest.raises(CommandFailed, match="(?s)ended with 1:.*the stack has no services"):
        deployment.result()


def test_services_that_do_not_run_say_why(tmp_path: Path) -> None:
    file = tmp_path / "compose.yaml"
    file.write_text("services: {missing: {image: 'nosuch:1'}, ending: {image: busybox, command: cat /nothing}}")
    done = attempt(file)
    assert done.returncode == 1, done.stderr
    for reason in ("cannot pull the image nosuch:1", "non-zero exit (1)", "| cat: can't open '/nothing'"):
        assert reason in done.stdout


def test_a_failed_health_check_is_named_although_the_server_ends_properly(tmp_path: Path) -> None:
    server = """image: busybox, command: [sh, -c, 'trap "exit 0" TERM; sleep 600 & wait']"""
    check = "healthcheck: {test: 'false', interval: 1s}"
    once = "deploy: {restart_policy: {condition: on-failure}}"
    file = tmp_path / "compose.yaml"
    file.write_text(
        "name: shop\n"
        "services:\n"
        f"  restarted: {{{server}, {check}}}\n"
        f"  stopped: {{{server}, {check}, {once}}}\n"
        f"  job: {{image: busybox, command: sleep 3, healthcheck: {{test: 'false', interval: 1s, retries: 50}}, {once}}}\n"
    )
    done = attempt(file)
    assert done.returncode == 1, done.stderr
    assert done.stdout.count("its health check fails") == 2, done.stdout
    assert "shop_job has finished (1/1)" in done.stdout


def test_a_task_without_a_node_is_reported_while_others_still_start(tmp_path: Path) -> None:
    file = tmp_path / "compose.yaml"
    file.write_text(
        "services:\n"
        "  db: {image: busybox, command: sleep 600, deploy: {placement: {constraints: [node.labels.db==yes]}}}\n"
        "  web: {image: busybox, command: sleep 600, healthcheck: {test: 'false', start_period: 1h}}\n"
        "x-swarmlab: {labels: ['worker-1:db=no']}\n"
    )
    done = attempt(file)
    assert done.returncode == 1, done.stderr
    assert "not satisfied on 3 nodes): it needs node.labels.db==yes" in done.stdout
    assert "it was still starting" in done.stdout


def test_machines_pull_a_loaded_image_by_its_name(shared: Swarm, tmp_path: Path) -> None:
    archive = tmp_path / "shop.tar"
    builder, other = shared["manager-1"], shared["worker-1"]
    other.fail("docker pull shop:dev")
    builder.succeed("docker pull -q whoami && docker tag whoami shop:dev && docker save -o shop.tar shop:dev")
    builder.copy_from_machine("shop.tar", archive)
    shared.load(str(archive))
    other.succeed("docker pull shop:dev")
    # A registry in the name: the machines have the image already.
    builder.succeed("docker tag whoami ghcr.io/acme/shop:1 && docker save -o acme.tar ghcr.io/acme/shop:1")
    builder.copy_from_machine("acme.tar", archive)
    shared.load(str(archive))
    other.succeed("docker image inspect ghcr.io/acme/shop:1")


def test_machines_are_as_tutorials_and_tools_expect(shared: Swarm, tmp_path: Path) -> None:
    machine = shared["worker-1"]
    assert machine.succeed("ssh manager-1 hostname").strip().endswith("manager-1")
    # Fixes come there first.
    machine.succeed("grep -rq security /etc/apt/sources.list /etc/apt/sources.list.d")
    # The evidence of a failed test.
    folder = shared.evidence("a/test", 3600, str(tmp_path))
    assert folder == tmp_path / "a-test"
    assert "Leader" in (folder / "swarm.txt").read_text()
    assert "dockerd" in (folder / "worker-1.log").read_text()
    # Docker's client finds the swarm.
    context = f"lab-cluster.{shared.instance}"
    nodes = subprocess.run(["docker", "--context", context, "node", "ls"], capture_output=True, text=True, timeout=60, check=False)
    assert nodes.returncode == 0, nodes.stderr
    assert "worker-1" in nodes.stdout


def test_only_a_command_that_has_run_can_fail(shared: Swarm) -> None:
    machine = shared["worker-1"]
    machine.fail("exit 255")
    with pytest.raises(CommandFailed, match="did not end within 1 s"):
        machine.fail("sleep 60", timeout=1)
    machine.succeed("sudo nft 'add table t; add chain t c { type filter hook input priority 0; tcp flags == syn reject; }'")
    shared.disconnect(machine.name)
    with pytest.raises(CommandFailed, match="worker-1 does not answer"):
        machine.fail("true")
