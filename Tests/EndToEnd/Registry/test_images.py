"""The order of images: the user's own, Docker Hub's, stand-ins."""

import json
import os
import time
from collections.abc import Iterator
from pathlib import Path

import pytest
from docker_hub import DockerHub
from harness import dropping, on, sh

STAND_IN = "docker image inspect --format '{{json .Config.Labels}}'"


@pytest.fixture(scope="module", autouse=True)
def machines(cache: Path, hub: DockerHub) -> Iterator[None]:
    """n1 is an ordinary machine. `fixed` asks for stand-ins, and has another network and registry, as a second student has."""
    sh("machine create --orchestrator engine n1")
    second = "machine -s $MACHINE_STORAGE_PATH/instances/second"
    sh(f"{second} create --orchestrator engine --stand-ins fixed")
    yield
    sh(f"machine rm -y n1 && {second} rm -y fixed")


def on_fixed(script: str) -> str:
    return sh(f"machine -s $MACHINE_STORAGE_PATH/instances/second ssh fixed sh -e <<'END'\n{script}\nEND")


def age_tags(cache: Path) -> None:
    """Lets a month pass for the cache."""
    for link in (cache / "registry").rglob("link"):
        os.utime(link, (0, time.time() - 30 * 86400))


def test_the_stand_in_of_nginx_serves_the_users_files() -> None:
    output = on_fixed("""
        mkdir site conf && echo 'my page' >site/index.html && echo 'p {}' >site/a.css
        echo 'server { listen 81; return 200 "${WORD} $uri"; }' >conf/own.conf.template
        docker run -dq --name plain nginx >/dev/null
        docker run -d --name own -e WORD=hi -v $PWD/site:/usr/share/nginx/html:ro -v $PWD/conf:/etc/nginx/templates nginx >/dev/null
        ask() { name=$1; shift; docker exec $name bash -c 'curl -s --retry 20 --retry-delay 1 --retry-connrefused "$@"' - "$@"; }
        ask plain localhost | grep '<h1>'
        ask own localhost
        ask own -o /dev/null -w '%{http_code}\\n' localhost/missing
        ask own -o /dev/null -w '%{content_type}\\n' localhost/a.css
        ask own localhost:81/there
        """).splitlines()
    assert output[0].startswith("<h1>Nginx 1.") and " on " in output[0]
    assert output[1:] == ["my page", "404", "text/css", "hi /there"]
    assert "not the public image" in on_fixed(f"{STAND_IN} nginx")


def test_the_stand_in_of_whoami_has_its_options() -> None:
    ask = "curl -s --retry 20 --retry-delay 1 --retry-all-errors"
    on_fixed("docker run -dq --read-only --hostname one -e 'WHOAMI_NAME=the shop' -p 2001:2001 traefik/whoami --port 2001")
    assert on_fixed(f"{ask} localhost:2001").startswith("Name: the shop\nHostname: one\n")
    answer = json.loads(on_fixed(f"""{ask} -A 'a "browser' 'localhost:2001/api?x=1'"""))
    assert (answer["hostname"], answer["name"], answer["url"]) == ("one", "the shop", "/api?x=1")
    assert "knows --port" in on_fixed("! docker run --rm traefik/whoami --cert /x")


def test_a_public_name_gives_the_public_image(hub: DockerHub, cache: Path) -> None:
    hub.publish("library/nginx:latest", "public")
    assert on("n1", "docker run --rm -q nginx") == "public"
    on_fixed("docker pull nginx")
    assert "not the public image" in on_fixed(f"{STAND_IN} nginx")
    hub.publish("library/nginx:latest", "newer")
    age_tags(cache)
    assert on("n1", "docker run --rm -q --pull always nginx") == "newer"
    # Docker Hub has no image of this name.
    assert "not the public image" in on("n1", f"docker pull -q whoami && {STAND_IN} whoami")


def test_a_loaded_image_comes_first(hub: DockerHub, tmp_path: Path) -> None:
    hub.publish("acme/shop:1", "public")
    hub.publish("acme/build:1", "own")
    sh(f"machine ssh n1 'docker pull acme/build:1 >&2 && docker tag acme/build:1 acme/shop:1 && docker save acme/shop:1' >{tmp_path}/a.tar")
    on("n1", "docker rmi acme/shop:1")
    sh(f"lab load {tmp_path}/a.tar")
    assert on("n1", "docker run --rm -q acme/shop:1") == "own"


def test_all_labs_download_an_image_once(hub: DockerHub) -> None:
    layer = hub.publish("library/alpine:3", "for the class")
    pulls = [f"skopeo --insecure-policy copy -q --src-tls-verify=false docker://192.168.{n}.1:27315/library/alpine:3" for n in (99, 98)]
    started = "; ".join(f"{pull} dir:$SWARMLAB_BED_FILES/pull-{n} & all+=($!)" for n, pull in enumerate(pulls * 15))
    sh(f"{started}; for pull in ${{all[@]}}; do wait $pull; done")
    assert on_fixed("docker run --rm -q alpine:3") == "for the class"
    assert hub.downloads[layer] == 1
    assert max(hub.downloads.values()) == 1


def test_wrong_content_does_not_enter_the_cache(hub: DockerHub) -> None:
    layer = hub.publish("library/redis:7", "right")
    content = hub.files[layer]
    hub.files[layer] = content.replace(b"right", b"wrong")
    sh(f"curl -fsS -o /dev/null http://192.168.99.1:27315/v2/library/redis/blobs/{layer}", fails=True)
    hub.files[layer] = content
    assert on("n1", "docker run --rm -q redis:7") == "right"


def test_a_login_reaches_docker_hub(hub: DockerHub) -> None:
    assert "refuses the login of anna" in sh("echo wrong | machine registry login anna", fails=True)
    sh("printf 'right password\\r\\n' | machine registry login anna")
    hub.publish("library/debian:13", "")
    on_fixed("docker pull debian:13")
    assert "anna" in hub.users
    assert sh("stat -c %a $MACHINE_STORAGE_PATH/registry.json") == "600"
    sh("machine registry logout")


def test_a_limit_gives_no_stand_in(hub: DockerHub) -> None:
    hub.is_limited = True
    try:
        on("n1", "docker pull consul", fails=True)
    finally:
        hub.is_limited = False
    assert "allows no more pulls" in sh("cat $MACHINE_STORAGE_PATH/registry/*/registry.log")


def test_a_new_daemon_json_keeps_the_mirror() -> None:
    info = "docker info --format '{{.Debug}} {{.Labels}} {{.RegistryConfig.Mirrors}}'"
    restart = "sudo tee /etc/docker/daemon.json >/dev/null; sudo systemctl reset-failed docker; sudo systemctl restart docker"
    assert on("n1", f"""echo '{{"debug": true}}' | {restart}; {info}""") == "true [provider=libvirt] [http://192.168.99.1:27315/]"
    own = '{"labels": ["a=1"], "registry-mirrors": ["http://127.0.0.1:1"]}'
    assert on("n1", f"echo '{own}' | {restart}; {info}") == "false [a=1] [http://127.0.0.1:1/ http://192.168.99.1:27315/]"
    # The engine refuses a list that it gets twice.
    flag = "echo 'DOCKER_OPTS=--label=b=2' | sudo tee -a /etc/default/docker >/dev/null"
    assert on("n1", f"{flag}; : | {restart}; {info}") == "false [b=2] [http://192.168.99.1:27315/]"


def test_without_internet_the_cache_and_then_stand_ins_answer(hub: DockerHub, cache: Path, tmp_path: Path) -> None:
    hub.publish("library/busybox:latest", "from yesterday")
    hub.publish("library/hello-world:latest", "public")
    on("n1", "docker pull busybox && docker rmi busybox")
    age_tags(cache)
    attempts = "iptables -L INPUT -vnx | awk '/DROP/ { print $1 }'"
    with dropping(f"-p tcp --dport {hub.server_port} --syn"):
        assert on("n1", "docker run --rm -q busybox") == "from yesterday"
        assert int(sh(attempts)) > 0
        assert "Hello from Docker" in on("n1", "docker run --rm -q hello-world")
        # The second pull did not try again.
        assert "cannot be reached (it does not answer)" in sh("cat $MACHINE_STORAGE_PATH/registry/*/registry.log")
        (tmp_path / "x.yaml").write_text("name: x\nmachines: {m1: none}\n")
        assert "traefik/whoami, whoami, xataz/nginx are Swarmlab's stand-ins" in sh(f"lab run {tmp_path}/x.yaml")
    deadline = time.monotonic() + 120
    while on("n1", "docker run --rm -q --pull always hello-world") != "public":
        assert time.monotonic() < deadline, "the registry does not notice that the internet is back"
        time.sleep(1)
