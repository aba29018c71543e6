"""Trials, tests and classes reach nothing outside of their labs, except for what is allowed."""

import json
import sys
from pathlib import Path

import pytest
from harness import eventually, on, sh
from production import CACHE, DATABASE, HOST, INTERNET, MAIL, OFFICE, Production

#: Runs reach.sh with the variables of .env in a container of the engine that `docker` reaches.
REACH = "docker run --rm -i --env-file .env busybox sh <reach.sh"
OPEN = {f"{OFFICE}:{port}" for port in (DATABASE, MAIL, 2375, 53)} | {f"host:{CACHE}", f"{INTERNET}:443"}


def reach_from(machine: str, store: str = "") -> str:
    return sh(f"cat .env reach.sh | {store} machine ssh {machine} docker run --rm -i busybox sh 2>/dev/null")


def test_a_trial_reaches_nothing_and_names_what_it_has_tried(production: Production) -> None:
    output = sh("lab try --workers 1 compose.yaml")
    assert production.take() == set()
    refused = f"{OFFICE}:2375, {OFFICE}:53, {OFFICE}:{DATABASE}, {HOST}:{CACHE}, api.public.example, mail.office.example. To permit one"
    assert refused in output
    assert f"--allow {OFFICE}:2375" in output


def test_a_trial_reaches_exactly_what_is_allowed(production: Production) -> None:
    output = sh(f"lab try --workers 0 --allow {OFFICE}:{DATABASE},MAIL.office.example:{MAIL} --allow {HOST}:{CACHE} compose.yaml")
    # The host has looked up the allowed name.
    assert production.questions == {"mail.office.example"}
    assert production.take() == {f"{OFFICE}:{DATABASE}", f"{OFFICE}:{MAIL}", f"host:{CACHE}", f"{OFFICE}:53"}
    assert "refused connections to api.public.example, mail.office.example:2375, mail.office.example:53. " in output


def test_the_internet_is_not_the_office(production: Production) -> None:
    sh("lab try --workers 0 --allow internet compose.yaml")
    # The host's name server resolves the names of the internet.
    assert production.take() == {f"{INTERNET}:443", f"{OFFICE}:53"}


def test_everything_can_be_allowed(production: Production) -> None:
    assert "refused" not in sh("lab try --workers 0 --allow all compose.yaml")
    assert production.take() == OPEN


def test_the_host_is_also_closed_at_its_address_in_the_network_of_the_lab(production: Production) -> None:
    reach = f"""timeout 5 bash -c "head -n 1 </dev/tcp/$(ip route | awk '/^default/ {{ print $3 }}')/{CACHE}" """
    sh("lab up --allow none cluster.yaml")
    on("manager-1", reach, fails=True)
    assert production.take() == set()
    sh("lab up --allow all cluster.yaml")
    on("manager-1", reach)
    assert production.take() == {f"host:{CACHE}"}


def test_names_without_a_dot_stay_in_an_open_lab(production: Production) -> None:
    sh("lab up --allow all cluster.yaml")
    on("manager-1", "getent ahosts mail.office.example && ! getent ahosts worker-9")
    assert "mail.office.example" in production.questions
    assert "worker-9" not in production.questions


def test_survival_trials_reach_nothing_after_a_reboot(production: Production) -> None:
    report = json.loads(sh("lab try --survive --only reboot --no-advice --swarms 1 --format json compose.yaml 2>errors || cat errors"))
    assert [trial["verdict"] for trial in report["trials"]] == ["survived"]
    assert production.take() == set()
    assert f"{OFFICE}:{DATABASE}" in report["refused"]


def test_a_command_reaches_the_lab_and_no_other_engine(production: Production) -> None:
    output = sh(f"lab run cluster.yaml -- sh -c 'docker info --format {{{{.Name}}}}; {REACH}; docker service rm web'", status=1)
    assert production.take() == set()
    assert "\nmanager-1\n" in output
    assert f"{OFFICE}:{DATABASE}" in output


def test_scripts_reach_nothing_after_a_reset(production: Production) -> None:
    for name in ("a.sh", "b.sh"):
        Path(name).write_text(f"docker node ls | grep manager-1 && {REACH} && eval $(docker-machine env -u) && ! docker ps")
    sh("lab run cluster.yaml --each a.sh b.sh")
    assert production.take() == set()


def test_pytest_and_its_writers_reach_nothing(production: Production) -> None:
    Path("test_shop.py").write_text(f"""
import subprocess, time

def test_shop(swarm):
    swarm.deploy("compose.yaml")
    with swarm.writes("echo x | docker config create n$N -", "docker config ls --format '{{{{.Name}}}}'") as writes:
        time.sleep(1)
    assert writes.acknowledged and "n1" in swarm["manager-1"].succeed("docker config ls")
    assert "reached" not in subprocess.check_output("{REACH}", shell=True, text=True)

def test_failure(swarm):
    swarm["manager-1"].succeed("docker run --rm busybox nc {OFFICE} {MAIL}")
""")
    command = f"{sys.executable} -m pytest -p pytest_swarmlab.plugin -p no:cacheprovider --swarmlab cluster.yaml"
    output = sh(command, status=1)
    assert "1 failed, 1 passed" in output
    assert f"--swarmlab-allow={OFFICE}:{MAIL}" in output
    assert production.take() == set()
    sh(f"{command} --swarmlab-spares 0 --swarmlab-allow {OFFICE}:{MAIL} -k failure")
    assert production.take() == {f"{OFFICE}:{MAIL}"}


def test_a_deploy_step_closes_a_lab_and_its_file_opens_a_port(production: Production) -> None:
    Path("lab.yaml").write_text(f"""
name: deploying
allow: host:{CACHE}
standIns: true
machines: {{manager-1: manager, late: {{role: none, create: steps}}}}
steps:
  - deploy: compose.yaml
  - {{on: host, run: docker-machine create -d virtualbox late}}
  - {{on: late, run: 'ping -c 1 manager-1 && ! ping -c 1 -W 1 {OFFICE}'}}
  - {{on: late, run: 'docker run --rm busybox nc host {CACHE}', expect: {{stdout: production}}}}
""")
    sh("lab run")
    assert production.take() == {f"host:{CACHE}"}


def test_a_student_reaches_nothing(production: Production) -> None:
    sh(f"lab class up cluster.yaml --light --students 1 --address 127.0.0.1 --overcommit --allow {OFFICE}:{DATABASE}")
    try:
        assert reach_from("manager-1", "MACHINE_STORAGE_PATH=$MACHINE_STORAGE_PATH/instances/cluster-01") == f"reached {OFFICE} {DATABASE}"
    finally:
        sh("lab class down cluster")
    assert production.take() == {f"{OFFICE}:{DATABASE}"}
    assert Path("cluster-results.csv").exists()


def test_an_open_lab_is_closed_for_a_test_and_other_machines_stay_open(production: Production) -> None:
    sh("lab up cluster.yaml")
    assert reach_from("manager-1").count("reached") == 6
    assert production.take() == OPEN
    sh(f"lab run cluster -- sh -c '{REACH}'")
    assert production.take() == set()
    sh("machine create --stand-ins other")
    try:
        assert reach_from("other").count("reached") == 6
        on("manager-1", f"ping -c 1 -W 1 {sh('machine ip other')}", fails=True)
        sh("lab up --allow all cluster")
        assert reach_from("manager-1").count("reached") == 6
    finally:
        sh("machine rm -y other")


def test_a_lab_that_shares_its_network_is_not_tested_open(production: Production) -> None:
    sh("lab up cluster.yaml && machine create other")
    try:
        assert "share the network" in sh(f"lab run cluster -- sh -c '{REACH}'", status=2)
    finally:
        sh("machine rm -y other")
    assert production.take() == set()


def test_a_volume_on_an_outside_file_server_is_refused(production: Production) -> None:
    options = f"{{type: nfs, o: 'addr={OFFICE},nfsvers=4', device: ':/export'}}"
    Path("nfs.yaml").write_text(f"{{services: {{web: {{volumes: ['data:/data']}}}}, volumes: {{data: {{driver_opts: {options}}}}}}}")
    for option in ("", "--survive"):
        output = sh(f"lab try {option} compose.yaml nfs.yaml", status=2)
        assert "fileServer" in output
        assert f"--allow {OFFICE}:2049" in output
    assert production.take() == set()


def test_the_rules_return_after_the_firewall_is_reloaded(production: Production) -> None:
    sh("lab up --allow none cluster.yaml")
    table = sh("nft list tables | grep swarmlab")
    sh(f"nft delete {table}")
    eventually(lambda: table in sh("nft list tables"))
    sh("machine stop manager-1; pkill -f 'machine .*[g]uard'; virsh net-destroy swarmlab+closed-cluster")
    sh(f"nft delete {table}; machine start manager-1")
    assert reach_from("manager-1") == ""
    assert production.take() == set()


def test_root_in_a_virtual_machine_cannot_get_out(production: Production, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("MACHINE_LIGHT", "0")
    Path("lab.yaml").write_text("{name: virtual, standIns: true, allow: none, managers: 1, defaults: {networks: [{subnet: 10.10.0.0/24}]}}")
    sh("lab up && lab checkpoint saved")
    assert reach_from("manager-1") == ""
    bridge = sh("cat /sys/class/net/$(virsh net-info swarmlab+private-10.10.0.0-24 | awk '/^Bridge/ {print $2}')/address")
    attempts = f"""
        sudo nft flush ruleset
        try() {{ for server in {OFFICE}/{DATABASE} {HOST}/{CACHE}; do ! timeout 2 bash -c "echo >/dev/udp/$server; </dev/tcp/$server"; done; }}
        try
        gateway=$(ip route | awk '/^default/ {{print $3}}')
        for forged in 198.51.100.77 ${{gateway%.*}}.77; do
            sudo ip address add $forged dev eth0 && sudo ip route replace 198.51.100.0/24 via $gateway src $forged && try
        done
        sudo ip neighbour replace 10.10.0.1 lladdr {bridge} dev eth1 && sudo ip route replace 198.51.100.0/24 via 10.10.0.1 && try
        """
    on("manager-1", attempts)
    sh("lab rewind saved")
    assert reach_from("manager-1") == ""
    assert production.take() == set()
    sh(f"lab up --allow {OFFICE}:{DATABASE}")
    assert reach_from("manager-1") == f"reached {OFFICE} {DATABASE}"
    assert production.take() == {f"{OFFICE}:{DATABASE}"}
