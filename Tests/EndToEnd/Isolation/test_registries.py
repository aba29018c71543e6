"""Images of any registry reach a closed lab, because the host fetches them with the user's logins."""

import base64
import json
import os
import ssl
from collections.abc import Iterator
from pathlib import Path

import pytest
from docker_hub import DockerHub
from harness import on, sh
from production import OFFICE, Production, inside

REGISTRY = "registry.office.example:5000"


@pytest.fixture(scope="module")
def server(world: Production, tmp_path_factory: pytest.TempPathFactory) -> Iterator[tuple[DockerHub, Path]]:
    """A registry in the office, with TLS and a certificate that only the host trusts."""
    folder = tmp_path_factory.mktemp("registry")
    names = f"subjectAltName=DNS:registry.office.example,IP:{OFFICE}"
    sh(f"cd {folder}; openssl req -x509 -newkey rsa:2048 -nodes -keyout key -out certificate -subj /CN=registry -addext {names}")
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(folder / "certificate", folder / "key")
    registry = inside("office", lambda: DockerHub((OFFICE, 5000), tls))
    registry.private = {"acme/shop"}
    registry.publish("acme/shop:1", "private build")
    registry.publish("acme/tool:1", "public tool")
    yield registry, folder / "certificate"
    registry.shutdown()


@pytest.fixture
def registry(server: tuple[DockerHub, Path], production: Production, monkeypatch: pytest.MonkeyPatch) -> Iterator[DockerHub]:
    monkeypatch.setenv("CURL_CA_BUNDLE", str(server[1]))
    login = {"auth": base64.b64encode(f"anna:{server[0].password}".encode()).decode()}
    settings = Path(os.environ["DOCKER_CONFIG"], "config.json")
    settings.write_text(json.dumps({**json.loads(settings.read_text()), "auths": {REGISTRY: login, f"{OFFICE}:5000": login}}))
    yield server[0]
    sh("machine registry ls | awk '/:5000/ {print $1}' | xargs -r machine registry rm")


@pytest.mark.parametrize("host", [REGISTRY, f"{OFFICE}:5000"])
def test_a_stack_gets_its_private_image(registry: DockerHub, production: Production, host: str) -> None:
    Path("job.yaml").write_text(f"services: {{job: {{image: '{host}/acme/shop:1', deploy: {{restart_policy: {{condition: none}}}}}}}}")
    output = sh("lab try --workers 0 job.yaml")
    assert "shop_job has finished" in output
    assert "refused" not in output
    assert production.take() <= {f"{OFFICE}:5000", f"{OFFICE}:53"}


def test_a_missing_image_is_explained(registry: DockerHub) -> None:
    Path("job.yaml").write_text(f"services: {{job: {{image: '{REGISTRY}/acme/typo:1'}}}}")
    assert f"{REGISTRY} has no such image" in sh("lab try --workers 0 job.yaml", status=1)


def test_a_test_pulls_by_the_usual_name(registry: DockerHub) -> None:
    assert "private build" in sh(f"lab run cluster.yaml -- docker run --rm {REGISTRY}/acme/shop:1")


def test_a_class_gets_public_images_and_none_of_the_trainer(registry: DockerHub, monkeypatch: pytest.MonkeyPatch) -> None:
    Path("lab.yaml").write_text(f"{{name: pulling, managers: 1, steps: [{{on: manager-1, run: 'docker pull {REGISTRY}/acme/shop:1'}}]}}")
    assert "shop:1: ready" in sh("lab pull")
    sh("lab class up lab.yaml --light --students 1 --address 127.0.0.1 --overcommit")
    try:
        with monkeypatch.context() as student:
            student.setenv("MACHINE_STORAGE_PATH", f"{os.environ['MACHINE_STORAGE_PATH']}/instances/pulling-01")
            assert "public tool" in on("manager-1", f"docker run --rm {REGISTRY}/acme/tool:1")
            on("manager-1", f"docker pull {REGISTRY}/acme/shop:1", fails=True)
    finally:
        sh("lab class down pulling")


def test_a_third_party_lesson_gets_no_login(registry: DockerHub, production: Production, monkeypatch: pytest.MonkeyPatch) -> None:
    hub = DockerHub()
    hub.private = {"acme/private"}
    hub.publish("acme/private:1", "private build")
    hub.publish("acme/open:1", "for everybody")
    monkeypatch.setenv("SWARMLAB_REGISTRY_UPSTREAM", hub.url)
    pull = f"docker pull {REGISTRY}/acme/shop:1"
    Path("lesson.yaml").write_text(f"{{name: lesson, allow: none, managers: 1, steps: [{{text: Pull., on: manager-1, run: '{pull}'}}]}}")
    try:
        sh(f"echo '{hub.password}' | machine registry login anna")
        assert "private build" in sh("lab run cluster.yaml -- docker run --rm acme/private:1")
        hub.users.clear()
        sh("lab pull lesson.yaml", status=1)
        sh("lab up lesson.yaml")
        assert "for everybody" in on("manager-1", "docker run --rm acme/open:1")
        on("manager-1", "docker pull acme/private:1", fails=True)
        on("manager-1", pull, fails=True)
        assert "anna" not in hub.users
        assert production.take() == set()
    finally:
        sh("machine registry logout; machine registry ls | awk '/acme/ {print $1}' | xargs -r machine registry rm")
        hub.shutdown()


def test_pulls_survive_the_habits_of_other_registries(registry: DockerHub) -> None:
    def pulls(tag: str) -> None:
        assert on("m1", f"docker run --rm --quiet --pull always {REGISTRY}/acme/habits:{tag}") == tag

    tags = ["throttled", "expired", "unnamed"]
    for tag in tags:
        registry.publish(f"acme/habits:{tag}", tag)
    Path("habits.yaml").write_text("{name: habits, allow: [none], machines: {m1: none}}")
    sh("lab up habits.yaml")
    try:
        registry.throttled = 2
        pulls("throttled")
        registry.token_generation += 1
        pulls("expired")
        registry.names_digests = False
        pulls("unnamed")
        # The cache has this one.
        registry.is_limited = True
        pulls("expired")
    finally:
        registry.throttled, registry.names_digests, registry.is_limited = 0, True, False
