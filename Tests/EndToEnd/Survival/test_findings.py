"""A run fails for each loss that it sees, reports what health checks stop, and masks only the text that it captures."""

import json
from pathlib import Path
from typing import Any
from xml.etree import ElementTree

import pytest
from attempts import Report, causes, survive

ONE_NODE = ("--managers=1", "--swarms=1", "--no-advice")


def write_stack(services: dict[str, Any], **others: Any) -> None:
    Path("compose.yaml").write_text(json.dumps({"services": services, "volumes": {"data": {}}, **others}))


def server(start: str, **settings: Any) -> dict[str, Any]:
    command = f"mkdir -p /www; echo ok >/www/index.html; {start}; exec httpd -f -h /www"
    return {"image": "busybox", "init": True, "command": ["sh", "-c", command], "ports": ["80"], **settings}


def verdicts(report: Report) -> dict[str, str]:
    return {trial["id"]: trial["verdict"] for trial in report["trials"]}


def test_data_beside_an_empty_volume_are_lost_even_if_each_task_recreates_them() -> None:
    starts = {
        "database": "mkdir -p /var/lib/orders; echo opened >>/var/lib/orders/orders.db",
        "plain": "mkdir /app; echo [] >/app/orders.json",
        "accepted": "touch /tmp/orders.db",
        "site": "echo ok >/www/health; echo a=1 >/app.ini",
    }
    services = {name: server(start, volumes=[f"{name}:/var/lib/order"]) for name, start in starts.items()}
    accept = [{"finding": "outside_data", "service": "accepted", "reason": "It is a scratch file."}]
    write_stack(services, volumes={name: {} for name in starts}, **{"x-swarmlab": {"accept": accept}})
    report = survive(*ONE_NODE, "--only=update,kill", "--junit=results.xml")
    expected = {"database": "failed", "plain": "failed", "accepted": "accepted", "site": "survived"}
    assert verdicts(report) == {f"{kind}:{name}": verdict for kind in ("update", "kill") for name, verdict in expected.items()}
    assert (causes(report), report["exitStatus"]) == (["outsideData database", "outsideData plain"], 1)
    assert "lost /var/lib/orders/orders.db, outside of its volumes, while /var/lib/order stays empty" in str(report["causes"])
    assert len(ElementTree.parse("results.xml").findall(".//failure")) == 4


def test_killing_one_replica_loses_its_files_but_not_those_in_a_volume() -> None:
    write_stack(
        {
            "web": server("hostname >/orders", deploy={"replicas": 2}),
            "sound": server("hostname >>/data/orders.db; echo same >/page.csv", volumes=["data:/data"]),
        }
    )
    assert verdicts(survive(*ONE_NODE, "--only=kill")) == {"kill:web": "failed", "kill:sound": "survived"}


def test_a_task_that_its_health_check_stops_is_reported_although_it_exits_with_0() -> None:
    check = {"test": ["CMD", "curl", "-fsm1", "http://api/"], "interval": "1s", "retries": 2, "start_period": "60s"}
    write_stack(
        {
            "api": {"image": "whoami", "ports": ["8081:80"], "deploy": {"restart_policy": {"delay": "15s"}}},
            "web": {"image": "nginx", "ports": ["8080:80"], "healthcheck": check},
        }
    )
    (trial,) = survive(*ONE_NODE, "--only=kill:api")["trials"]
    assert [(damage["kind"], damage["service"]) for damage in trial["damages"]] == [("unhealthy", "web")]


def test_a_password_that_is_a_word_is_masked_only_in_captured_text(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("ROUTING_KEY", "order")
    monkeypatch.setenv("DB_PASSWORD", "tests")
    write_stack({"web": {"image": "whoami", "ports": ["8080:80"], "environment": ["ROUTING_KEY", "DB_PASSWORD"]}})
    load = "--during=echo testsuite $DB_PASSWORD; false"
    report = survive("--managers=1", "--swarms=1", "--only=update", "--junit=results.xml", "--probe=:8080/?key=tests", load)
    assert "key=tests" not in json.dumps(report) + Path("survive.override.yaml").read_text()
    assert "testsuite ${DB_PASSWORD}" in ElementTree.parse("results.xml").findtext(".//system-out", "")
    assert "update_config.order: start-first" in [advice["change"] for advice in report["advice"]]
    assert "ROUTING_KEY" not in Path("survive.override.yaml").read_text() + Path("survive.html").read_text()
