"""Tests of a lab's page in Chromium, with light machines. The tier `web-ui` runs them in a test environment."""

import http.client
import os
import re
import time
from collections.abc import Iterator
from pathlib import Path

import pytest
from harness import eventually
from pages import PATIENCE, lab, screen, serving
from playwright.sync_api import Page, expect


@pytest.fixture(scope="session")
def cluster() -> Iterator[str]:
    """A lab with a manager and two workers that is up."""
    file = Path(os.environ.get("TMPDIR", "/tmp")) / "page.yaml"
    file.write_text("name: page\nmanagers: 1\nworkers: 2\n")
    lab("up", str(file))
    yield "page"
    lab("down", "page")


@pytest.fixture
def address(cluster: str) -> Iterator[str]:
    with serving("open", "--no-browser", cluster) as address:
        yield address


def on_manager(command: str) -> str:
    return lab("ssh", "page", "manager-1", "--", command)


def type_command(page: Page, machine: str, command: str) -> None:
    page.get_by_role("tab", name=machine, exact=True).click()
    expect(screen(page, machine)).to_contain_text("$")
    page.keyboard.type(command + "\n")


def shown_tasks(page: Page, machine: str) -> set[str]:
    card = page.locator(".machine", has=page.get_by_role("heading", name=machine))
    return set(card.locator(".task.running").all_inner_texts())


def test_a_task_tells_why_it_is_where_it_is(page: Page, address: str) -> None:
    page.goto(address)
    on_manager("docker service create -d --name why --replicas 3 --replicas-max-per-node 1 --constraint node.role==worker whoami")
    try:
        dialog = page.get_by_role("dialog")
        page.get_by_role("button", name="why.1, running").click()
        expect(dialog).to_contain_text(re.compile("Why is this task here.*after a tie"))
        expect(dialog.locator("td:nth-child(2)")).to_have_text(["chosen", "tied", "ruled out"])
        dialog.get_by_role("button", name="Cancel").click()
        page.get_by_role("button", name="why.3, pending").click()
        reasons = ["it did not meet node.role==worker", *["it had reached max_replicas_per_node (1)"] * 2]
        expect(dialog.locator("td:nth-child(3)")).to_have_text(reasons)
        printed = lab("explain", "page", "why").split("why.3: It is pending")[1]
        assert re.findall(r"ruled out +(.*)", printed) == reasons
    finally:
        on_manager("docker service rm why")


@pytest.mark.parametrize("port", [443, 9443])
def test_a_port_that_speaks_tls_is_asked_and_opened_with_tls(page: Page, address: str, port: int) -> None:
    server = "server { listen 443 ssl; ssl_certificate /both; ssl_certificate_key /both; default_type text/plain; return 200 secure; }"
    on_manager(
        f"openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=x -keyout - 2>/dev/null | docker config create both - "
        f"&& echo '{server}' | docker config create server - && docker service create -q --name tls -p {port}:443 --config both "
        "--config source=server,target=/etc/nginx/conf.d/tls.conf nginx"
    )
    try:
        page.goto(address)
        eventually(lambda: page.locator("#ports .strip i").count() >= 12, PATIENCE / 1000)
        with page.context.expect_page() as opened:
            page.get_by_role("link", name=f":{port}").click()
        expect(opened.value.locator("body")).to_have_text("secure")
        # Each node may get one plain request before the protocol is known.
        assert on_manager("docker service logs tls 2>&1").count('" 400 ') <= (0 if port == 443 else 3)
    finally:
        on_manager("docker service rm tls && docker config rm both server")


def test_shows_what_docker_shows_also_after_a_power_failure(page: Page, address: str) -> None:
    page.goto(address)
    type_command(page, "manager-1", "docker service create -q --name web --replicas 4 -p 8081:80 whoami")

    def placement() -> dict[str, set[str]]:
        # The service does not exist yet when the command was only typed.
        lines = on_manager("docker service ps web --filter desired-state=running --format '{{.Node}} {{.Name}} {{.CurrentState}}' || :")
        tasks = [line.split() for line in lines.splitlines() if " Running " in line]
        return {machine: {name for node, name, *_ in tasks if node == machine} for machine in ("manager-1", "worker-1", "worker-2")}

    def agrees() -> bool:
        expected = placement()
        return sum(map(len, expected.values())) == 4 and all(shown_tasks(page, name) == expected[name] for name in expected)

    eventually(agrees, PATIENCE / 1000)
    strip = page.locator("#ports li", has_text=":8081")
    eventually(lambda: len({block.get_attribute("data-task") for block in strip.locator("i").all()} - {""}) > 1, PATIENCE / 1000)
    expect(strip.locator(".door")).to_have_text(["manager-1", "worker-1", "worker-2"])

    page.get_by_role("button", name="Cut the power: manager-1").click()
    expect(page.get_by_role("dialog")).to_contain_text("no majority")
    page.get_by_role("dialog").get_by_role("button", name="Cancel").click()
    page.get_by_role("button", name="Cut the power: worker-2").click()
    expect(page.get_by_role("dialog")).not_to_contain_text("no majority")
    expect(page.get_by_role("dialog")).to_contain_text("not written to disk is lost")
    page.get_by_role("dialog").get_by_role("button", name="Cut the power").click()
    card = page.locator(".machine", has=page.get_by_role("heading", name="worker-2"))
    expect(card).to_contain_text("Stopped")
    eventually(lambda: not shown_tasks(page, "worker-2") and agrees(), PATIENCE / 1000)
    page.get_by_role("button", name="Start: worker-2").click()
    expect(card).not_to_contain_text("Stopped")
    on_manager("docker service rm web")
    expect(page.locator(".task.running")).to_have_count(0)


def test_each_node_is_asked_and_the_tasks_of_a_node_differ_in_colour(page: Page, address: str) -> None:
    page.goto(address)
    create = "docker service create --detach --constraint node.hostname==worker-1 --name"
    on_manager(f"{create} mesh --replicas 4 -p 8082:80 whoami && {create} direct -p mode=host,published=8083,target=80 whoami")
    mesh, direct = (page.locator("#ports li", has_text=port) for port in (":8082", ":8083"))
    try:
        expect(direct.locator(".door")).to_have_text(["worker-1"])
        expect(direct).to_contain_text("host · always answered")
        expect(page.locator(".task.running")).to_have_count(5)
        assert len(set(page.locator(".task").evaluate_all("all => all.map((task) => task.style.cssText)"))) == 5
        lab("fault", "page", "block", "worker-1", "--port", "4789/udp")
        expect(mesh.locator(".door.silent")).to_have_text(["manager-1", "worker-2"])
        expect(mesh).to_contain_text("no answer from 2 of 3")
    finally:
        lab("heal", "page")
        on_manager("docker service rm mesh direct")


def test_an_error_of_the_server_is_no_answer(page: Page, address: str) -> None:
    page.goto(address)
    on_manager("docker service create --detach --name front -p 8084:80 --env BACKEND=http://127.0.0.1:1 swarmlab/shop:1")
    port = page.locator("#ports li", has_text=":8084")
    try:
        expect(port).to_contain_text("error 502 from 3 of 3")
        expect(port.locator("i:not(.silence)")).to_have_count(0)
    finally:
        on_manager("docker service rm front")


def test_a_checkpoint_is_no_outage(page: Page, address: str) -> None:
    # The checkpoint has to last longer than a request.
    on_manager("mkdir ballast && cd ballast && seq 60000 | xargs touch")
    on_manager("docker service create --quiet --name steady -p 8085:80 whoami")
    page.goto(address)
    port = page.locator("#ports li", has_text=":8085")
    try:
        expect(port).to_contain_text("always answered")
        start = time.time() * 1000
        lab("checkpoint", "page", "slow")
        end = time.time() * 1000
        times = "all => all.map((block) => Number(block.dataset.time))"
        eventually(lambda: max(port.locator("i").evaluate_all(times)) > end, PATIENCE / 1000)
        assert not [sent for sent in port.locator("i.silence").evaluate_all(times) if start < sent < end]
    finally:
        on_manager("docker service rm steady && rm -r ballast")


def test_terminals_survive_a_reload_and_a_new_server(page: Page, cluster: str) -> None:
    with serving("open", "--no-browser", cluster) as address:
        page.goto(address)
        type_command(page, "worker-1", "color=blue; echo $((6 * 7))-answers")
        expect(screen(page, "worker-1")).to_contain_text("42-answers")
        page.reload()
        page.get_by_role("tab", name="worker-1").click()
        expect(screen(page, "worker-1")).to_contain_text("42-answers")
        page.keyboard.type("echo still-$color\n")
        expect(screen(page, "worker-1")).to_contain_text("still-blue")
    expect(page.locator("#notice")).to_contain_text("connection to Swarmlab is lost")
    with serving("open", "--no-browser", cluster) as again:
        assert again == address
        expect(page.locator("#notice")).not_to_contain_text("lost")
        type_command(page, "worker-1", "echo back-$((1 + 1))")
        expect(screen(page, "worker-1")).to_contain_text("back-2")


def test_a_flood_of_output_can_be_stopped(page: Page, address: str) -> None:
    page.goto(address)
    type_command(page, "worker-1", "yes flood")
    expect(screen(page, "worker-1")).to_contain_text("flood")
    time.sleep(2)
    page.keyboard.press("Control+C")
    page.keyboard.type("clear; echo dry-$((2 + 2))\n")
    expect(screen(page, "worker-1")).to_contain_text("dry-4")


def test_a_cut_connection_can_be_restored(page: Page, address: str) -> None:
    page.goto(address)
    page.get_by_role("button", name="Cut the network: worker-1").click()
    page.get_by_role("dialog").get_by_role("button", name="Cut the network").click()
    eventually(lambda: "Down" in on_manager("docker node ls --filter name=worker-1 --format '{{.Status}}'"), PATIENCE / 1000)
    page.get_by_role("button", name="End the faults").click()
    eventually(lambda: "Ready" in on_manager("docker node ls --filter name=worker-1 --format '{{.Status}}'"), PATIENCE / 1000)


def test_only_the_right_address_opens_the_page(page: Page, address: str) -> None:
    page.goto(address[:-4] + "0000")
    expect(page.locator("#notice")).to_contain_text("no longer valid")
    expect(page.locator(".machine")).to_have_count(0)
    port = int(re.findall(r":(\d+)/", address)[0])

    def ask(path: str, headers: dict[str, str]) -> http.client.HTTPResponse:
        connection = http.client.HTTPConnection("127.0.0.1", port, timeout=10)
        connection.request("GET", path, headers=headers)
        return connection.getresponse()

    assert ask("/", {}).status == 200
    assert ask("/", {"Host": "evil.example"}).status == 421
    assert ask("/../Makefile", {}).status == 404
    upgrade = {
        "Connection": "Upgrade",
        "Upgrade": "websocket",
        "Sec-WebSocket-Version": "13",
        "Sec-WebSocket-Key": "MDEyMzQ1Njc4OWFiY2RlZg==",
    }
    # A page of a stranger in the same browser, under its own name or under one that points here.
    for host in (f"127.0.0.1:{port}", "evil.example"):
        answer = ask("/socket", {**upgrade, "Host": host, "Origin": "http://evil.example"})
        assert answer.fp.read() == bytes([0x88, 2]) + (4403).to_bytes(2)
