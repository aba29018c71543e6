"""The container image, with Podman on this computer. The emulated computer `container` tries it with Docker, too."""

import json
import os
import re
import shlex
import socket
import time
from collections.abc import Iterator
from pathlib import Path

import pytest
from first_lesson import begin
from harness import eventually, sh
from pages import chromium

RUN = "podman run --rm --privileged"
UPGRADE = (
    "GET /socket HTTP/1.1\r\nHost: mine-7000.example.org\r\nOrigin: {}\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"
    "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n"
)
#: Light machines, whether KVM works here or not.
LIGHT = f"{RUN} --env MACHINE_LIGHT=1"
ENTRY = "/usr/lib/swarmlab/container/entrypoint"
HOST_STATE = "ip -o link | cut -d: -f2 | grep -v podman; findmnt -rno TARGET | grep -v containers; iptables-save | grep -c LIBVIRT || :"


@pytest.fixture(scope="module", autouse=True)
def image() -> Iterator[None]:
    """Loads the image into a storage that ends with the test environment."""
    folder = Path(os.environ["SWARMLAB_BED_FILES"], "containers")
    folder.mkdir()
    (folder / "storage.conf").write_text(f'[storage]\ndriver = "overlay"\nrunroot = "/run/containers"\ngraphroot = "{folder}/storage"\n')
    # Podman would raise the limits, which root in a container may not.
    (folder / "containers.conf").write_text('[containers]\ndefault_ulimits = []\n[engine]\ncgroup_manager = "cgroupfs"\n')
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("CONTAINERS_STORAGE_CONF", str(folder / "storage.conf"))
        patch.setenv("CONTAINERS_CONF", str(folder / "containers.conf"))
        sh("podman load --quiet --input $PACKAGES/container/swarmlab-container.tar")
        yield


@pytest.fixture(autouse=True)
def nothing_is_left() -> Iterator[None]:
    sh("podman run --rm --entrypoint true swarmlab")
    before = sh(HOST_STATE)
    yield
    sh("podman rm --all --force --time 0; podman volume prune --force")
    assert sh(HOST_STATE) == before
    assert sh("ps -eo comm= | grep -E 'libvirt|qemu|dockerd' || :") == ""


def start_course() -> str:
    """Returns the address that the container prints."""
    sh(f"{LIGHT} --detach --name course --publish 127.0.0.1:7700:7000 --publish 127.0.0.1:8000:8000 --volume labs:/var/lib swarmlab")
    eventually(lambda: "http://" in sh("podman logs course"))
    address: str = re.findall(r"http://127\.0\.0\.1:7700/#\w+", sh("podman logs course"))[0]
    return address


def test_the_first_lesson_lasts_through_a_new_container_and_is_finished() -> None:
    with chromium() as browser:
        start = time.monotonic()
        address = start_course()
        learner = begin(browser.new_page(), address)
        print(f"The first exercise is ready {time.monotonic() - start:.0f} s after the start of the container")
        for _ in range(2):
            learner.solve()
            learner.go_on()
            learner.wait()
        exercise = learner.lesson.locator("h2").inner_text()
        assert sh("curl -s -o /dev/null -w '%{http_code}' -H 'Host: evil.example:7700' localhost:7700") == "421"
        assert sh("curl -s -o /dev/null -w '%{http_code}' localhost:8000") == "403"
        assert "another container uses this volume" in sh(f"{RUN} --volume labs:/var/lib swarmlab lab ls", status=69)
        assert "Running" in sh("podman exec course machine ls")
        learner.page.close()

        sh("podman stop course")
        eventually(lambda: sh("podman ps --all --quiet") == "")
        assert start_course() == address
        learner = begin(browser.new_page(), address)
        assert learner.lesson.locator("h2").inner_text() == exercise
        learner.follow()


def test_a_stack_is_tried_and_its_files_belong_to_the_user(tmp_path: Path) -> None:
    (tmp_path / "compose.yaml").write_text("name: shop\nservices: {web: {image: traefik/whoami, ports: ['8080:80']}}\n")
    os.chown(tmp_path, 1234, 1234)
    # Without the device, the container chooses by itself.
    command = "sh -c 'lab try compose.yaml && touch report; exit 7'"
    output = sh(
        f'{RUN} --volume {tmp_path}:/work --entrypoint sh swarmlab -c \'rm -f /dev/kvm; exec "$0" "$@"\' {ENTRY} {command}', status=7
    )
    assert "using light machines, because this computer has no KVM" in output
    assert "shop_web runs (1/1)" in output
    assert (tmp_path / "report").stat().st_uid == 1234


def test_a_stack_survives_a_trial_and_the_report_is_on_the_host(tmp_path: Path) -> None:
    service = "{image: traefik/whoami, ports: ['8080:80'], deploy: {replicas: 2}}"
    (tmp_path / "compose.yaml").write_text(f"name: shop\nservices: {{web: {service}}}\n")
    options = "--survive --only kill --no-advice --output report"
    print(sh(f"{LIGHT} --volume {tmp_path}:/work swarmlab lab try compose.yaml {options}", timeout=1200))
    assert "kill" in next((tmp_path / "report").glob("*.html")).read_text()


def test_the_commands_of_the_dev_container_serve_the_course_behind_a_proxy() -> None:
    settings = json.loads((Path(__file__).parents[3] / ".devcontainer/course/devcontainer.json").read_text())
    sh(f"{LIGHT} --detach --name dev --publish 127.0.0.1:7700:7000 --entrypoint tini swarmlab sleep infinity")
    sh(f"podman exec dev sh -c {shlex.quote(settings['postStartCommand'])}; podman exec dev machine create n1")
    variables = "--env CODESPACE_NAME=mine --env GITHUB_CODESPACES_PORT_FORWARDING_DOMAIN=example.org"
    sh(f"podman exec --detach {variables} dev sh -c {shlex.quote('exec >/run/output; ' + settings['postAttachCommand'])}")
    eventually(lambda: "https://mine-7000.example.org/#" in sh("podman exec dev cat /run/output || :"))
    assert "page.js" in sh("curl -fsS -H 'Host: mine-7000.example.org' localhost:7700")
    # The proxy of Codespaces replaces the origin, but not the host. A refused socket is closed at once, with the code 4403.
    for origin, is_refused in [("http://localhost:7000", False), ("https://evil.example", True)]:
        with socket.create_connection(("127.0.0.1", 7700), timeout=5) as connection:
            connection.sendall(UPGRADE.format(origin).encode())
            time.sleep(2)
            response = connection.recv(4096)
        assert response.startswith(b"HTTP/1.1 101")
        assert response.endswith((4403).to_bytes(2)) == is_refused


def test_without_rights_the_container_says_what_it_needs() -> None:
    assert "start it with --privileged" in sh("podman run --rm swarmlab", status=69)
    assert "must be an address" in sh(f"{LIGHT} --env SWARMLAB_PAGE_URL=localhost swarmlab", fails=True)


def test_a_virtual_machine_needs_only_rights_over_the_network() -> None:
    rights = "--cap-add NET_ADMIN --cap-add NET_RAW --device /dev/net/tun --security-opt unmask=/proc/sys"
    script = "machine create --orchestrator engine --cold n1 && machine ssh n1 docker run --rm hello-world"
    output = sh(f"podman run --rm {rights} swarmlab sh -c '{script}'", timeout=1500)
    assert "using virtual machines" in output and "Hello from Docker" in output
