"""Provisioning in a closed lab reaches the public internet, the configured mirrors and proxies, and `allow`."""

import json
import os
from pathlib import Path

import pytest
from harness import eventually, on, sh
from production import CACHE, DATABASE, ENGINE, HOST, INTERNET, MAIL, OFFICE, Production

GATEWAY = "$(ip route | awk '/^default/ { print $3 }')"
TARGETS = [f"{OFFICE}/{DATABASE}", f"{OFFICE}/{ENGINE}", f"mail.office.example/{MAIL}", f"{HOST}/{CACHE}", f"{GATEWAY}/{CACHE}"]
PROBE = "".join(f'timeout 5 bash -c "head -n 1 </dev/tcp/{target}" || :\n' for target in [*TARGETS, "api.public.example/443"])
#: The host's name server resolves the names of the internet.
PUBLIC = {f"{INTERNET}:443", f"{OFFICE}:53"}


def write_lab(machine: dict[str, object], **keys: object) -> None:
    lab = {"name": "provisioned", "standIns": True, "allow": ["none"], "machines": {"m1": {"role": "none", **machine}}, **keys}
    Path("lab.yaml").write_text(json.dumps(lab))


@pytest.fixture(autouse=True)
def probe(production: Production, monkeypatch: pytest.MonkeyPatch) -> None:
    for name in ("MIRROR", "SECURITY_MIRROR", "http_proxy", "https_proxy", "HTTP_PROXY", "HTTPS_PROXY"):
        monkeypatch.delenv(name, raising=False)
    Path("probe.sh").write_text(PROBE)


def test_a_script_reaches_only_the_internet_and_the_machine_then_nothing(production: Production) -> None:
    write_lab({"provision": {"run": "./probe.sh"}})
    sh("lab up lab.yaml")
    assert production.take() == PUBLIC
    on("m1", PROBE)
    assert production.take() == set()


def test_a_script_reaches_what_is_allowed(production: Production) -> None:
    write_lab({"provision": {"run": "./probe.sh"}}, allow=[f"{OFFICE}:{DATABASE}", f"host:{CACHE}"])
    sh("lab up lab.yaml")
    assert production.take() == PUBLIC | {f"{OFFICE}:{DATABASE}", f"host:{CACHE}"}


def test_a_script_reaches_the_configured_mirror_and_proxy_but_no_other_server_in_its_files(production: Production) -> None:
    Path("office.list").write_text(f"deb http://mail.office.example:{MAIL}/debian trixie main\n# http://{OFFICE}:{DATABASE}\n")
    Path("environment").write_text(f"https_proxy=http://user:secret@{OFFICE}:{ENGINE}\nAPI=http://{HOST}:{CACHE}\n")
    write_lab({"provision": {"files": ["office.list:/etc/apt/sources.list.d/", "environment:/etc/environment"], "run": "./probe.sh"}})
    sh("lab up lab.yaml")
    assert production.take() == PUBLIC | {f"{OFFICE}:{MAIL}", f"{OFFICE}:{ENGINE}"}
    on("m1", PROBE)
    assert production.take() == set()


def test_the_network_of_a_third_party_lesson_has_no_mirror(production: Production) -> None:
    write_lab({})
    sh("lab up lab.yaml")
    (policy,) = Path(os.environ["MACHINE_STORAGE_PATH"]).glob("closed/*/policy.json")
    variables = f"MACHINE_NETWORK={policy.parent.name} MIRROR=http://{OFFICE}:{MAIL}"
    create = f"{variables} machine create --provision-script probe.sh m2; machine rm -y m2"
    sh(create)
    assert production.take() == PUBLIC | {f"{OFFICE}:{MAIL}"}
    policy.write_text(json.dumps({**json.loads(policy.read_text()), "isUntrusted": True}))
    sh(create)
    assert production.take() == PUBLIC


def test_the_machine_that_builds_a_layer_reaches_only_the_internet(production: Production) -> None:
    Path("hook").write_text('APT::Update::Pre-Invoke { "bash /opt/probe.sh"; };\n')
    Path("empty").touch()
    files = ["probe.sh:/opt/probe.sh", "hook:/etc/apt/apt.conf.d/99hook", "empty:/etc/apt/sources.list"]
    write_lab({"provision": {"files": files, "run": "apt-get update"}})
    assert "Preparing layer" in sh("lab up lab.yaml")
    assert production.take() == PUBLIC


def test_a_machine_that_a_step_creates_reaches_only_the_internet(production: Production) -> None:
    write_lab({"create": "steps"}, steps=[{"on": "host", "run": "machine create --provision-script probe.sh m1"}])
    sh("lab run lab.yaml")
    assert production.take() == PUBLIC


def test_provisioning_again_reaches_the_internet_but_running_containers_do_not(production: Production) -> None:
    write_lab({})
    sh("lab up lab.yaml")
    loop = f"while :; do nc -w 1 {INTERNET} 8443; sleep 0.2; done"
    on("m1", f"docker run -d busybox sh -c '{loop}'")
    Path("probe.sh").write_text(PROBE + "sleep 3\n")
    write_lab({"provision": {"run": "./probe.sh"}})
    sh("lab provision lab.yaml")
    assert production.take() == PUBLIC

    on("m1", f"docker run -d --network host busybox sh -c '{loop}'")
    assert "stays in the closed network" in sh("lab provision lab.yaml")
    assert production.take() == set()


def test_a_failed_script_names_the_refused_server(production: Production) -> None:
    write_lab({"provision": {"run": f"echo REGISTER >/dev/tcp/{OFFICE}/{DATABASE}"}})
    assert f"--allow {OFFICE}:{DATABASE}" in sh("lab up --keep-on-failure lab.yaml", fails=True)
    on("m1", PROBE)
    assert production.take() == set()


def test_closing_again_restores_the_rules_and_a_dead_guard(production: Production) -> None:
    write_lab({})
    sh("lab up lab.yaml")
    guard = sh("cat $MACHINE_STORAGE_PATH/closed/*/guard.pid")
    sh(f"kill -KILL {guard}; nft delete $(nft list tables | grep swarmlab)")
    eventually(lambda: not Path("/proc", guard, "exe").exists())
    sh("lab up lab.yaml; kill -0 $(cat $MACHINE_STORAGE_PATH/closed/*/guard.pid)")
    on("m1", PROBE)
    assert production.take() == set()
