"""With --swarmlab, Docker clients reach the test's swarm or nothing, for as long as pytest runs."""

import os
import re
import socket
import sys
import threading
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

import pytest
from harness import sh
from production import ENGINE, OFFICE, Production

PYTEST = f"{sys.executable} -m pytest -p pytest_swarmlab.plugin -p no:cacheprovider"
PRODUCTION = f"tcp://{OFFICE}:{ENGINE}"
DEFAULT_SOCKET = "/var/run/docker.sock"

CLIENTS = """
import os, subprocess
from contextlib import suppress
import docker

def try_clients(phase):
    for command in ("docker ps", "docker --context production ps", "env -u DOCKER_HOST -u DOCKER_CONTEXT docker ps", "bash -c 'docker ps'"):
        subprocess.run(command, shell=True, capture_output=True)
    subprocess.run(["docker", "ps"], env={"PATH": os.environ["PATH"]}, capture_output=True)
    for client in (docker.from_env, docker.APIClient):
        with suppress(docker.errors.DockerException):
            client()
    assert not {"BUILDX_BUILDER", "BUILDKIT_HOST"} & set(os.environ)
    with open("phases", "a") as phases:
        print(phase, file=phases)
"""

CONFTEST = f"""
import atexit, os, pytest
from clients import try_clients

try_clients("conftest")
atexit.register(try_clients, "exit")
# As load_dotenv(override=True) does.
os.environ["DOCKER_HOST"] = "{PRODUCTION}"

@pytest.fixture(scope="session", autouse=True)
def around_session():
    try_clients("setup")
    yield
    try_clients("teardown")

def pytest_unconfigure():
    try_clients("unconfigure")
"""

TESTS = """
from clients import try_clients

try_clients("collection")

def test_without_a_swarm():
    try_clients("test")
"""


@pytest.fixture
def local_engine() -> Iterator[list[bytes]]:
    """Records the requests to the default socket, which is private to the test environment."""
    requests: list[bytes] = []

    def serve(server: socket.socket) -> None:
        with suppress(OSError):
            while True:
                with server.accept()[0] as connection:
                    requests.append(connection.recv(1000))

    with socket.create_server(DEFAULT_SOCKET, family=socket.AF_UNIX) as server:
        threading.Thread(target=serve, args=[server], daemon=True).start()
        yield requests
        os.unlink(DEFAULT_SOCKET)


@pytest.mark.parametrize(
    "command",
    [
        f"{PYTEST} --swarmlab cluster.yaml",
        f"PYTEST_ADDOPTS=--swarmlab=cluster.yaml {PYTEST}",
        f"printf '[pytest]\\naddopts = --swarmlab cluster.yaml' >pytest.ini && {PYTEST}",
        f"echo --swarmlab=cluster.yaml >arguments && {PYTEST} @arguments",
        f"unset DOCKER_HOST; {PYTEST} --swarmlab cluster.yaml",
        f"unset DOCKER_HOST; DOCKER_CONTEXT=production {PYTEST} --swarmlab cluster.yaml",
        f"{PYTEST} --swarmlab cluster.yaml -n 2",
    ],
    ids=["argument", "variable", "ini", "argument-file", "current-context", "context-variable", "xdist"],
)
def test_clients_reach_nothing_without_a_swarm(
    command: str, production: Production, local_engine: list[bytes], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("BUILDX_BUILDER", "production")
    monkeypatch.setenv("BUILDKIT_HOST", PRODUCTION)
    Path("startup.sh").write_text(f"export DOCKER_HOST={PRODUCTION}")
    Path("clients.py").write_text(CLIENTS)
    Path("conftest.py").write_text(CONFTEST)
    Path("test_phases.py").write_text(TESTS)
    sh(f"export BASH_ENV=$PWD/startup.sh; {command}")
    assert set(Path("phases").read_text().split()) == {"conftest", "collection", "setup", "test", "teardown", "unconfigure", "exit"}
    assert production.take() == set()
    assert local_engine == []


def test_a_plugin_reaches_nothing_while_it_is_imported(production: Production) -> None:
    Path("clients.py").write_text(f"{CLIENTS}\ntry_clients('plugin')")
    Path("test_nothing.py").write_text("def test_nothing(): pass")
    sh(f"{PYTEST} -p clients --swarmlab cluster.yaml")
    assert Path("phases").read_text() == "plugin\n"
    assert production.take() == set()


def test_a_caller_of_pytest_main_gets_its_environment_back() -> None:
    Path("test_host.py").write_text("import os\ndef test_host(): assert 'nonexistent' in os.environ['DOCKER_HOST']")
    Path("main.py").write_text("""
import os, pytest, pytest_swarmlab.plugin
os.environ.pop("PYTEST_CURRENT_TEST")
before = dict(os.environ)
assert pytest.main(["--swarmlab=cluster.yaml"], plugins=[pytest_swarmlab.plugin]) == 0
assert dict(os.environ) == before
""")
    sh(f"{sys.executable} main.py")


def test_lab_still_gets_the_users_engine_and_logins_in_a_worker(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("DOCKER_HOST", "unix:///run/rootless.sock")
    Path(os.environ["DOCKER_CONFIG"], "config.json").write_text('{"auths": {"registry.office.example": {"auth": "YTpi"}}}')
    Path("test_engine.py").write_text(f"""
import os, pathlib
from pytest_swarmlab.commands import run

def test_engine():
    assert run("printenv", "DOCKER_HOST", "DOCKER_CONFIG").split() == ["unix:///run/rootless.sock", "{os.environ["DOCKER_CONFIG"]}"]
    assert os.environ["LAB_IMAGE_ENGINE"] == "unix:///run/rootless.sock"
    assert "YTpi" in pathlib.Path(os.environ["DOCKER_CONFIG"], "config.json").read_text()
""")
    sh(f"{PYTEST} --swarmlab cluster.yaml -n 1")


def test_the_plugin_clears_every_variable_that_lab_clears() -> None:
    from pytest_swarmlab.isolation import ENGINE_VARIABLES, OTHER_TARGETS

    source = (Path(__file__).parents[3] / "Sources/Lab/Core/Fleet/LabEnvironment.swift").read_text()
    lists = re.findall(r"static let (?:engineVariables|otherTargets) = \[(.*?)\]", source, re.DOTALL)
    assert len(lists) == 2
    assert set(re.findall(r"\w+", " ".join(lists))) <= {*ENGINE_VARIABLES, *OTHER_TARGETS}


def test_an_autouse_fixture_reaches_the_swarm_and_a_session_client_nothing(production: Production) -> None:
    Path("test_fixtures.py").write_text("""
import os, subprocess
import docker, pytest

@pytest.fixture(autouse=True)
def config():
    subprocess.run("echo x | docker config create web -", shell=True, check=True)
    yield
    subprocess.run(["docker", "config", "rm", "web"], env={"PATH": os.environ["PATH"]}, check=True)

@pytest.fixture(scope="session")
def client():
    return docker.from_env()

def test_config(swarm):
    swarm["manager-1"].succeed("docker config inspect web")
    assert docker.from_env().info()["Name"] == "manager-1"

def test_client(swarm, client):
    client.configs.create(name="from-the-test", data=b"x")
""")
    # In the Docker SDK, these variables would replace the lab's certificate authority.
    output = sh(f"unset REQUESTS_CA_BUNDLE CURL_CA_BUNDLE; {PYTEST} --swarmlab cluster.yaml --swarmlab-spares 0", status=1)
    assert production.take() == set()
    assert "1 passed, 1 error" in output
    assert "ERROR test_fixtures.py::test_client" in output
