"""Real clients against both orchestrators. Each runs twice, and its second run changes nothing. Run them with `make test TIER=clients`."""

import json
import os
import subprocess
import time
import urllib.parse
import urllib.request
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import pytest
from swarm import ROLES, Swarm

WEB = "docker service create -q --name web --network shared --endpoint-mode dnsrr --replicas 2"


@pytest.fixture(scope="module", params=["swarmd", "engine"])
def machines(request: pytest.FixtureRequest) -> Swarm:
    swarm = Swarm(1, uses_engine=request.param == "engine")
    for role in ROLES:
        swarm.require(role, "docker pull -q whoami")
    return swarm


@pytest.fixture
def swarm(machines: Swarm, monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> Swarm:
    """A new swarm with the network `shared`. Clients find it in DOCKER_HOST, and their files in the current folder."""
    machines.reset()
    machines.require("manager", "docker network create -d overlay --attachable --subnet 10.0.90.0/24 shared")
    monkeypatch.setenv("DOCKER_HOST", f"unix://{machines.root('manager')}/run/docker.sock")
    monkeypatch.setenv("PATH", f"{os.environ['CLIENTS']}:{os.environ['PATH']}")
    monkeypatch.chdir(tmp_path)
    return machines


def run(line: str) -> str:
    done = subprocess.run(line, shell=True, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=300, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


@contextmanager
def running(*command: str) -> Iterator[None]:
    with subprocess.Popen(command) as process:
        try:
            yield
        finally:
            process.terminate()


def fetch(url: str, host: str | None = None) -> str:
    request = urllib.request.Request(url, headers={"Host": host} if host else {})
    try:
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=5) as response:
            return str(response.read().decode())
    except OSError:
        return ""


def expect(read: Callable[[], object], expected: object) -> None:
    end = time.monotonic() + 90
    while (value := read()) != expected and time.monotonic() < end:
        time.sleep(0.5)
    assert value == expected


def objects(swarm: Swarm) -> dict[str, Any]:
    """Returns the IDs of all objects, and the specs of the services."""
    found = {kind: sorted(item["ID"] for item in swarm.get("manager", f"/{kind}")) for kind in ("tasks", "secrets", "configs")}
    found["networks"] = sorted(item["Id"] for item in swarm.get("manager", "/networks") if item["Scope"] == "swarm")
    found |= {role: sorted(item["Id"] for item in swarm.get(role, "/containers/json?all=1")) for role in ROLES}
    return found | {service["ID"]: service["Spec"] for service in swarm.get("manager", "/services")}


def twice(swarm: Swarm, client: Callable[[], object]) -> None:
    client()
    before = objects(swarm)
    client()
    # An update would have begun by then.
    time.sleep(3)
    assert objects(swarm) == before


def test_compose(swarm: Swarm) -> None:
    swarm.require("manager", f"{WEB} whoami")
    app = {"image": "busybox", "command": "sleep 1d", "stop_signal": "KILL", "networks": {"shared": {"ipv4_address": "10.0.90.22"}}}
    Path("compose.yaml").write_text(json.dumps({"services": {"app": app}, "networks": {"shared": {"external": True}}}))
    twice(swarm, lambda: run("docker-compose up --detach"))
    run("docker-compose up --detach --force-recreate")
    assert "Hostname" in run("docker-compose exec -T app wget -qO- -T 10 http://web/")
    run("docker-compose down")


def test_newest_docker_client(swarm: Swarm) -> None:
    Path("motd").write_text("hello")
    web = {"image": "whoami", "networks": ["shared", "default"], "secrets": ["motd"], "configs": ["motd"], "deploy": {"replicas": 2}}
    files = {"motd": {"file": "motd"}}
    stack = {"services": {"web": web}, "networks": {"shared": {"external": True}}, "secrets": files, "configs": files}
    Path("stack.yaml").write_text(json.dumps(stack))

    def deploy() -> None:
        run("docker stack deploy --detach=false --resolve-image never --compose-file stack.yaml shop")
        assert run("docker stack services --format '{{.Replicas}}' shop") == "2/2\n"
        for query in ("info", "node ps", "node inspect --pretty self", "service inspect --pretty shop_web", "service logs shop_web"):
            run(f"docker {query}")

    twice(swarm, deploy)


def test_traefik(swarm: Swarm) -> None:
    labels = "-l 'traefik.http.routers.web.rule=Host(`shop.test`)' -l traefik.http.services.web.loadbalancer.server.port=80"
    swarm.require("manager", f"{WEB} {labels} whoami")
    swarm.require("manager", "docker run -d --name proxy -p 8000:8000 busybox sleep 1d && docker network connect shared proxy")
    process = swarm.get("manager", "/containers/proxy/json")["State"]["Pid"]
    url = f"http://{swarm.addresses['manager']}:8000/"

    def route() -> None:
        options = ["--entrypoints.web.address=:8000", f"--providers.swarm.endpoint={os.environ['DOCKER_HOST']}"]
        with running("nsenter", f"--net={swarm.root('manager')}/proc/{process}/ns/net", "traefik", *options):
            expect(lambda: len({line for _ in range(6) for line in fetch(url, "shop.test").splitlines() if "Hostname" in line}), 2)

    twice(swarm, route)


def test_prometheus(swarm: Swarm) -> None:
    metrics = """jq '."metrics-addr" = "0.0.0.0:9323"' /etc/docker/daemon.json >/tmp/new && cp /tmp/new /etc/docker/daemon.json"""
    for role in ROLES:
        swarm.require(role, f"{metrics} && systemctl restart docker")
    expect(lambda: swarm.run("manager", "docker node ls --format '{{.Status}}'").output, "Ready\nReady\n")
    swarm.require("manager", f"{WEB} whoami")
    swarm.require("manager", "echo 1 | docker secret create one - && echo 1 | docker config create one -")
    address = {"source_labels": ["__meta_dockerswarm_node_address"], "target_label": "__address__", "replacement": "$1:9323"}
    # Only nodes are scraped. Addresses in overlay networks lead nowhere from here.
    relabelling = {"nodes": [address], "tasks": [{"action": "drop"}], "services": [{"action": "drop"}]}
    jobs = [
        {"job_name": role, "dockerswarm_sd_configs": [{"host": os.environ["DOCKER_HOST"], "role": role}], "relabel_configs": rules}
        for role, rules in relabelling.items()
    ]
    Path("prometheus.yml").write_text(json.dumps({"global": {"scrape_interval": "2s"}, "scrape_configs": jobs}))
    expected = {
        "up": 2, "swarm_manager_leader": 1, "swarm_node_manager": 1, "swarm_node_info": 2, 'swarm_manager_nodes{state="ready"}': 2,
        'swarm_manager_tasks_total{state="running"}': 2, "swarm_manager_services_total": 1, "swarm_manager_networks_total": 4,
        "swarm_manager_secrets_total": 1, "swarm_manager_configs_total": 1,
    }  # fmt: skip

    def ask(path: str) -> Any:
        return json.loads(fetch(f"http://127.0.0.1:9090/api/v1/{path}") or "{}").get("data", {})

    def total(metric: str) -> int:
        return sum(int(series["value"][1]) for series in ask(f"query?query={urllib.parse.quote(metric)}").get("result", []))

    def tasks() -> int:
        return sum(target["discoveredLabels"]["job"] == "tasks" for target in ask("targets").get("droppedTargets", []))

    def scrape() -> None:
        with running("prometheus", "--web.listen-address=127.0.0.1:9090", f"--storage.tsdb.path={time.time()}", "--log.level=warn"):
            expect(lambda: {metric: total(metric) for metric in expected}, expected)
            expect(tasks, 2)

    twice(swarm, scrape)


def test_ansible(swarm: Swarm) -> None:
    data = {"secrets": [{"secret_name": "token"}], "configs": [{"config_name": "motd"}]}
    tasks: list[dict[str, Any]] = [
        {"docker_swarm": {"state": "present"}},
        {"docker_node": {"hostname": "worker", "labels": {"zone": "a"}}},
        {"docker_network": {"name": "back", "driver": "overlay", "attachable": True}},
        {"docker_secret": {"name": "token", "data": "sesame"}},
        {"docker_config": {"name": "motd", "data": "hello"}},
        {"docker_swarm_service": {"name": "web", "image": "whoami", "networks": ["back"], "replicas": 2, **data}},
        {"docker_swarm_service": {"name": "exporter", "image": "whoami", "networks": ["host"], "mode": "global"}},
        {"docker_container": {"name": "tool", "image": "busybox", "command": "sleep 1d", "networks": [{"name": "back"}]}},
    ]
    Path("site.yaml").write_text(
        json.dumps([{"hosts": "localhost", "gather_facts": False, "collections": ["community.docker"], "tasks": tasks}])
    )
    reports: list[str] = []

    def play() -> None:
        reports.append(run(f"ANSIBLE_HOME={Path.cwd()} ansible-playbook --diff site.yaml"))
        expect(lambda: run("docker service ls --format '{{.Replicas}}'"), "2/2\n2/2\n")

    twice(swarm, play)
    assert "changed=7" in reports[0]
    # The module takes the two IDs of the network `host` for a change, with Docker too. Its update changes nothing.
    assert "changed=1" in reports[1], reports[1]
