"""The build under test is the one that runs. A machine's engine plays the Docker of this computer."""

import os
import re
import subprocess
import sys
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path

import pytest
from harness import sh
from pytest_swarmlab import CommandFailed, Swarm


@pytest.fixture(autouse=True)
def project(shared: Swarm, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    monkeypatch.chdir(tmp_path)
    shared["worker-2"].succeed("docker pull -q busybox")
    shared["manager-1"].succeed("docker node update --availability drain worker-2")
    for name, value in re.findall(r'export (\w+)="(.*)"', shared.lab("env", "--on", "worker-2")):
        monkeypatch.setenv(name, value)
    monkeypatch.setenv("LAB_IMAGE_ENGINE", os.environ["DOCKER_HOST"])
    yield
    shared["manager-1"].succeed("docker service ls -q | xargs -r docker service rm")


def build(name: str, says: str) -> None:
    sh(f"""docker commit --change 'CMD echo {says}; sleep 1d' --change 'STOPSIGNAL KILL' $(docker create busybox) {name}""")


@pytest.fixture
def public_registry(shared: Swarm, project: None) -> Iterator[str]:
    """The registry of the machines plays the public one, at an address that engines accept without TLS."""
    mirror = sh("docker info --format '{{index .RegistryConfig.Mirrors 0}}'").removeprefix("http://").rstrip("/")
    # Each forwarding has its own connection, because the shared one ends when it is idle for a minute.
    ssh = ["ssh", "-S", "none", *shared.ssh_options, "-o", "ExitOnForwardFailure=yes", "-R", f"5010:{mirror}"]
    with ExitStack() as connections:
        for machine in shared.machines:
            connection = subprocess.Popen([*ssh, machine.name, "echo ready; cat"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
            connections.enter_context(connection)
            connections.callback(connection.terminate)
            assert connection.stdout and connection.stdout.readline() == "ready\n"
        yield "127.0.0.1:5010"


def test_a_published_image_does_not_replace_the_local_build(shared: Swarm, public_registry: str) -> None:
    name = f"{public_registry}/acme/published:1"
    build("acme/published:1", "published")
    sh("lab load acme/published:1")
    build(name, "local")
    Path("compose.yaml").write_text(f"services: {{web: {{image: '{name}', deploy: {{mode: global}}}}}}")
    shared.deploy("compose.yaml", name="shop")
    assert shared.logs("shop_web") == "local\nlocal\n"
    shared["manager-1"].succeed(f"docker service create --detach --name plain {name}")
    with pytest.raises(CommandFailed, match="does not run the build"):
        shared.wait_for_service("plain")
    sh("lab load --remove acme/published:1")

    build(name, "newer")
    shared.deploy("compose.yaml", name="shop")
    assert shared.logs("shop_web") == "newer\nnewer\n"


def test_images_end_with_their_lab(shared: Swarm) -> None:
    build("app", "one")
    build("app:other", "two")
    Path("compose.yaml").write_text("{name: app, services: {web: {image: app, mem_limit: 64m}}}")
    first = sh("lab try --workers 0 compose.yaml")
    assert "Loaded app:latest" in first
    assert "app:other" not in first
    assert "docker stack deploy would refuse the original" in first
    sh("lab try --print compose.yaml | docker stack config --compose-file -")
    shared["worker-1"].fail("docker pull app")
    second = sh("LAB_IMAGE_ENGINE=tcp://127.0.0.1:9 lab try --workers 0 compose.yaml", status=1)
    for line in ("Docker does not answer", "the machines pull the published image: app", "cannot pull the image app"):
        assert line in second


def test_archives_may_be_compressed_and_have_links(shared: Swarm) -> None:
    build("packed:1", "packed")
    links = 'for blob in blobs/*/*; do mv "$blob" "$blob.real" && ln -s "${blob##*/}.real" "$blob"; done'
    sh(f"mkdir files && cd files && docker save packed:1 | tar -x && {links} && tar -cf ../links.tar * && gzip <../links.tar >../a.tgz")
    for archive in ("links.tar", "a.tgz"):
        shared.load(archive)
    assert re.search(rf"packed:1 .* cluster \({shared.instance}\)", sh("lab load --list"))
    shared["worker-1"].succeed("docker pull packed:1")
    sh(f"lab load --instance {shared.instance} --remove packed:1")
    shared["manager-1"].fail("docker pull packed:1")


def test_mistakes_are_found_before_any_machine_is_created() -> None:
    Path("compose.yaml").write_text("services: {web: {image: busybox, depends_on: [db]}}")
    Path("deploy.yaml").write_text("{name: early, managers: 1, steps: [{deploy: compose.yaml}]}")
    Path("images.yaml").write_text("{name: early, managers: 1, images: ['nosuch:1']}")
    for command in ("lab try compose.yaml", "lab run deploy.yaml", "lab up images.yaml"):
        assert "creating" not in sh(command, status=2)
    Path("test_two.py").write_text("def test_a(swarm): pass\ndef test_b(swarm): pass\n")
    report = sh(f"{sys.executable} -m pytest -p pytest_swarmlab.plugin --swarmlab images.yaml --swarmlab-spares 0", status=1)
    assert "1 error" in report


def test_pytest_runs_the_steps_or_says_that_it_does_not() -> None:
    Path("compose.yaml").write_text("{name: shop, services: {web: {image: whoami}}}")
    Path("lab.yaml").write_text("{name: steps, managers: 1, steps: [{deploy: compose.yaml}]}")
    Path("test_web.py").write_text("def test_web(swarm): swarm['manager-1'].succeed('docker service inspect shop_web')\n")
    pytest_run = f"{sys.executable} -m pytest -p pytest_swarmlab.plugin --swarmlab lab.yaml --swarmlab-spares 0"
    assert "skipped the 1 steps" in sh(f"{pytest_run} --collect-only")
    assert "skipped the" not in sh(f"{pytest_run} --swarmlab-steps")


def test_a_service_with_a_build_runs_neither_a_stand_in_nor_an_older_build(shared: Swarm) -> None:
    Path("compose.yaml").write_text("{name: own, services: {web: {image: nginx, build: .}}}")
    for word in ("first", "second"):
        Path("Dockerfile").write_text(f"FROM busybox\nSTOPSIGNAL KILL\nCMD echo {word}; sleep 1d\n")
        shared.deploy("compose.yaml")
        assert word in shared.logs("own_web")
    sh("docker image rm nginx")
    Path("Dockerfile").write_text("FROM busybox\nRUN echo broken; false\n")
    refusal = sh("lab try --workers 0 compose.yaml", status=2)
    assert "cannot build nginx" in refusal
    assert "creating" not in refusal


def test_the_last_line_deploys_the_same_stack_in_production(shared: Swarm) -> None:
    Path(".env").write_text("WORD=example")
    Path("compose.yaml").write_text("{name: env, services: {db: {image: busybox, init: true, command: sleep 1d, hostname: '${WORD}'}}}")
    command = sh("lab try --workers 0 compose.yaml").splitlines()[-1]
    sh(f"eval $(lab env --instance {shared.instance} {shared.file}); {command}")
    assert '"Hostname": "example"' in shared["manager-1"].succeed("docker service inspect env_db")


def test_a_command_of_lab_ssh_reads_standard_input(shared: Swarm) -> None:
    assert sh(f"echo abc | lab ssh --instance {shared.instance} {shared.file} manager-1 -- wc -c").strip() == "4"


def test_a_kept_swarm_gets_and_restarts_only_what_has_changed() -> None:
    job = "{image: edited, command: 'true', deploy: {restart_policy: {condition: on-failure}}}"
    database = "{image: steady, configs: [word], deploy: {placement: {constraints: [node.labels.db == true]}}}"
    compose = (
        f"{{name: loop, services: {{web: {{image: edited, scale: 2}}, migrate: {job}, db: {database}}}, configs: {{word: {{file: word}}}}}}"
    )
    Path("compose.yaml").write_text(compose)
    build("steady", "same")

    def try_out(says: str, word: str) -> tuple[str, list[str]]:
        build("edited", says)
        Path("word").write_text(word)
        output = sh("lab try --keep --workers 0 compose.yaml")
        running = "docker service ps -q -f desired-state=running"
        return output, [sh(f"lab ssh --instance try-loop loop manager-1 -- {running} loop_{name}") for name in ("web", "db")]

    try:
        _, first = try_out("first", "a")
        output, second = try_out("second", "a")
        assert "Reading edited" in output
        assert "Reading steady" not in output
        assert [old == new for old, new in zip(first, second, strict=True)] == [False, True]
        assert try_out("second", "b")[1][1] != second[1]
    finally:
        sh("lab down --instance try-loop loop")


def test_a_failed_test_first_shows_what_the_services_printed_during_it() -> None:
    server = "echo before the test; mkdir /www; exec httpd -fvv -h /www"
    Path("compose.yaml").write_text(f"{{name: shop, services: {{web: {{image: busybox, init: true, command: [sh, -c, '{server}']}}}}}}")
    Path("lab.yaml").write_text("{name: noisy, managers: 1, steps: [{deploy: compose.yaml}]}")
    request = "docker exec $(docker ps -q) wget -q 127.0.0.1/missing"
    Path("test_web.py").write_text(f"def test_web(swarm): swarm['manager-1'].succeed('{request}')\n")
    report = sh(f"{sys.executable} -m pytest -p pytest_swarmlab.plugin --swarmlab lab.yaml --swarmlab-spares 0 --swarmlab-steps", status=1)
    assert report.index("output of shop_web during the call") < report.index("url:/missing") < report.index("journal of manager-1")
    assert "before the test" not in report
