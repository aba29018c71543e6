"""The cache of images behind a network that is sometimes there."""

import hashlib
import json
import os
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest
from docker_hub import DockerHub
from harness import eventually, on, sh

REGISTRY = "http://192.168.99.1:27315/v2"
RUN = "docker run --rm --quiet --pull always"


@pytest.fixture(scope="module", autouse=True)
def machine(cache: Path, hub: DockerHub) -> Iterator[None]:
    sh("machine create --orchestrator engine n1")
    yield
    sh("machine rm -y n1")


@pytest.fixture(autouse=True)
def good_network(hub: DockerHub, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Each test begins in a new folder, just after Docker Hub has answered."""
    monkeypatch.chdir(tmp_path)
    (hub.delay, hub.failures, hub.cut, hub.limits_pulls, hub.has_ranges) = (0, 0, 0, False, True)
    hub.publish("acme/ping:latest", "")
    sh(f"curl -fsS {REGISTRY}/acme/ping/manifests/latest")


@contextmanager
def outage(hub: DockerHub) -> Iterator[None]:
    hub.failures = 1_000_000
    yield
    hub.failures = 0


def write_lab(*images: str, keys: str = "") -> None:
    steps = [{"on": "m1", "run": f"docker run --rm {image}"} for image in images]
    Path("lab.yaml").write_text(f"name: pulls\n{keys}\nmachines: {{m1: none}}\nsteps: {json.dumps(steps)}\n")


def test_a_new_image_of_a_tag_is_seen_at_once(hub: DockerHub) -> None:
    for text in ["first", "second"]:
        hub.publish("acme/fresh:1", text)
        assert on("n1", f"{RUN} acme/fresh:1") == text


def test_a_tag_that_moves_keeps_its_image_until_the_new_one_is_complete(hub: DockerHub) -> None:
    hub.publish("library/nginx:latest", "former")
    assert on("n1", f"{RUN} nginx; docker rmi nginx >/dev/null") == "former"
    hub.publish("library/nginx:latest", "new")
    hub.limits_pulls = True
    assert on("n1", f"{RUN} nginx; docker rmi nginx >/dev/null") == "former"
    hub.limits_pulls = False
    sh(f"curl -fsS --head {REGISTRY}/library/nginx/manifests/latest")
    with outage(hub):
        assert on("n1", f"{RUN} nginx") == "former"
    assert on("n1", f"{RUN} nginx") == "new"


@pytest.mark.parametrize(("image", "delay", "failures"), [("busybox", 9, 0), ("hello-world", 0, 2)])
def test_a_slow_answer_or_a_failure_gives_no_stand_in(hub: DockerHub, image: str, delay: int, failures: int) -> None:
    hub.publish(f"library/{image}:latest", "public")
    hub.delay, hub.failures = delay, failures
    assert on("n1", f"{RUN} {image}") == "public"


def test_a_run_names_the_stand_ins_that_it_got(hub: DockerHub) -> None:
    write_lab("traefik/whoami --help || :", "swarmlab/shop:1 true || :")
    with outage(hub):
        assert "m1 got Swarmlab's stand-ins in place of traefik/whoami:latest\n" in sh("lab run lab.yaml")
        on("n1", "docker pull consul")
    assert "n1 got Swarmlab's stand-ins in place of consul:latest" in sh("machine registry status")


def test_a_download_continues_where_it_broke_off(hub: DockerHub) -> None:
    layer = hub.publish("acme/cut:1", "whole")
    hub.cut = len(hub.files[layer]) // 5
    assert on("n1", f"{RUN} acme/cut:1") == "whole"
    assert hub.downloads[layer] >= 5
    assert hub.sent[layer] == len(hub.files[layer])


@pytest.mark.parametrize("has_ranges", [True, False])
def test_an_engine_continues_a_layer_that_the_cache_has_in_part(hub: DockerHub, cache: Path, has_ranges: bool) -> None:
    layer = hub.publish("acme/part:1", f"ranges: {has_ranges}")
    content, hub.has_ranges = hub.files[layer], has_ranges
    (cache / "registry/downloads" / layer.removeprefix("sha256:")).write_bytes(content[:1000])
    assert sh(f"curl -fsS -H 'Range: bytes=500-' -o rest -w '%{{http_code}}' {REGISTRY}/acme/part/blobs/{layer}") == "206"
    assert Path("rest").read_bytes() == content[500:]
    assert not has_ranges or hub.sent[layer] == len(content) - 1000


def test_lab_pull_is_ready_only_with_the_whole_image(hub: DockerHub) -> None:
    layer = hub.publish("library/registry:2", "public registry")
    write_lab("registry:2", "swarmlab/shop:1", "127.0.0.1:5000/own")
    with outage(hub):
        output = sh("lab pull lab.yaml", status=1)
    assert "registry:2: not in the cache" in output and "HTTP status 503" in output and "swarmlab/shop:1: ready" in output
    assert "registry:2: ready" in sh("lab pull lab.yaml")
    assert hub.downloads[layer] == 1
    with outage(hub):
        sh("lab pull lab.yaml")
        assert on("n1", f"{RUN} registry:2") == "public registry"
    # The machine still has the image.
    sh("machine registry rm registry:2; lab pull lab.yaml")
    assert hub.downloads[layer] == 2

    write_lab("quay.example/acme/app:1", "acme/unknown")
    output = sh("lab pull lab.yaml", status=1)
    assert "quay.example cannot be reached" in output and "has no such image" in output and "ready" not in output


def test_a_build_uses_the_cache(hub: DockerHub) -> None:
    hub.publish("acme/base:1", "from the cache")
    build = "echo 'FROM acme/base:1' | docker build --quiet --pull --tag built - >/dev/null; docker run --rm built"
    restart = "sudo systemctl reset-failed docker; sudo systemctl restart docker"
    assert on("n1", build) == "from the cache"
    # The engine refuses a list that is both in its file and in its arguments.
    on("n1", f"echo DOCKER_OPTS=--insecure-registry=own:5000 | sudo tee /etc/default/docker; {restart}; docker info | grep own:5000")
    own = """echo '{"insecure-registries": ["own:5000"]}' | sudo tee /etc/docker/daemon.json >/dev/null"""
    assert on("n1", f"sudo rm /etc/default/docker; {own}; {restart}; {build}") == "from the cache"


def test_the_engine_of_a_stored_machine_starts_with_an_insecure_registry_in_its_arguments() -> None:
    """The guest of 9c9f9315 knows fewer of our entries in daemon.json, and would leave them beside the argument."""
    script = Path(__file__).with_name("Recorded") / "9c9f9315.restore-lists"
    sh("machine create --orchestrator engine stored")
    try:
        sh(f"machine ssh stored sudo tee /usr/lib/swarmlab/restore-lists <{script}")
        sh("machine provision stored")
        on("stored", "echo DOCKER_OPTS=--insecure-registry=own:5000 | sudo tee /etc/default/docker; sudo systemctl restart docker")
        assert "own:5000" in on("stored", "docker info")
    finally:
        sh("machine rm -y stored")


def test_docker_29_finds_attestations_and_referrers(hub: DockerHub) -> None:
    statement = os.urandom(100)
    digest = f"sha256:{hashlib.sha256(statement).hexdigest()}"
    hub.publish("acme/attested:1", "", attestation=statement)
    on("n1", "docker pull acme/attested:1")
    eventually(lambda: hub.downloads[digest] == 1)
    with outage(hub):
        index = json.loads(sh(f"curl -fsS {REGISTRY}/acme/attested/manifests/1"))
        assert digest in sh(f"curl -fsS {REGISTRY}/acme/attested/manifests/{index['manifests'][1]['digest']}")
        sh(f"curl -fsS -o /dev/null {REGISTRY}/acme/attested/blobs/{digest}")
        assert json.loads(sh(f"curl -fsS {REGISTRY}/acme/attested/referrers/{index['manifests'][0]['digest']}"))["manifests"] == []


def test_an_image_of_the_first_format_gets_its_stand_in(hub: DockerHub) -> None:
    # The digest of a signed manifest is that of its content without the signatures.
    digest = f"sha256:{'1' * 64}"
    hub.tags["progrium/consul:latest"], hub.files[digest] = digest, b'{"schemaVersion": 1, "signatures": []}'
    hub.types[digest] = "application/vnd.docker.distribution.manifest.v1+prettyjws"
    assert "org.swarmlab.stand-in" in on("n1", "docker pull progrium/consul; docker image inspect progrium/consul")


def test_an_expired_login_still_gives_public_images(hub: DockerHub) -> None:
    sh(f"echo '{hub.password}' | machine registry login anna")
    password, hub.password = hub.password, ""
    try:
        hub.publish("acme/public:1", "for everybody")
        assert on("n1", f"{RUN} acme/public:1") == "for everybody"
    finally:
        hub.password = password
        sh("machine registry logout")


def test_the_first_lab_asks_the_upstream_that_the_variable_names(hub: DockerHub) -> None:
    Path("lab.yaml").write_text("{name: first, machines: {m1: {role: none, create: steps}}}")
    assert "stand-ins" not in sh(f"SWARMLAB_REGISTRY_UPSTREAM={hub.url} MACHINE_STORAGE_PATH=$PWD/store lab up lab.yaml")


def test_a_full_cache_keeps_its_images_and_can_be_emptied(hub: DockerHub) -> None:
    assert sh("machine registry rm --all") == "The cache takes 0 of 20480 MiB."
    size = len(hub.files[hub.publish("acme/lesson:1", "needed tomorrow")])
    hub.publish("acme/large:1", "x" * 3 * size)
    sh(f"machine registry limit {(2 * size >> 20) + 1}M")
    try:
        on("n1", "docker pull acme/lesson:1")
        write_lab("acme/large:1")
        assert "do not fit into the cache" in sh("lab pull lab.yaml", status=1)
        # The former image of a tag would be a silent downgrade.
        hub.publish("acme/lesson:1", "newer")
        sh("machine registry limit 1M")
        assert "do not fit" in sh(f"curl -sS {REGISTRY}/acme/lesson/manifests/1")
        rows = [line.split() for line in sh("machine registry ls 2>/dev/null").splitlines()[1:]]
        assert [(row[0], row[2]) for row in rows] == [("acme/large:1", "no"), ("acme/lesson:1", "yes")]
        assert "acme/typo:latest is not in the cache" in sh("machine registry rm acme/lesson:1 acme/typo", status=1)
        assert sh("machine registry rm acme/lesson:1").startswith("The cache takes 0 of")
        sh("machine registry rm", status=1)
        sh("machine registry limit plenty", status=1)
    finally:
        sh("machine registry limit 20G")
