"""A few trials of `lab try --survive` on light machines."""

import json
import re
import signal
import subprocess
from pathlib import Path
from xml.etree import ElementTree

import pytest
from attempts import assert_names_the_flaw, causes, copy, lab, survive


def test_data_that_stay_behind_fail_and_get_advice_that_docker_accepts() -> None:
    copy("moving-data")
    original = Path("compose.yaml").read_text()
    report = survive("--only", "drain", "--swarms", "1", "--junit", "junit.xml")
    assert report["exitStatus"] == 1
    assert [damage["text"] for damage in report["trials"][0]["damages"]] == ["the data of db in data stayed on manager-2"]
    assert (report["unprobed"], report["inside"]) == (["db"], {"db": 80})
    assert_names_the_flaw(report)
    assert ElementTree.parse("junit.xml").getroot().get("failures") == "1"
    assert Path("compose.yaml").read_text() == original
    # The client of Debian 12 cannot print a stack.
    docker = subprocess.check_output(["machine", "image", "unpack"], text=True).strip() + "/usr/bin/docker"
    merged = subprocess.check_output([docker, "stack", "config", "-c", "compose.yaml", "-c", "survive.override.yaml"], text=True)
    assert "node.labels.data.shop_db == yes" in merged


def test_a_kept_swarm_is_as_its_trial_has_left_it() -> None:
    copy("never-restarted")
    done = lab("try", "compose.yaml", "--survive", "--managers=1", "--only=kill", "--keep")
    removal = re.search(r"remove it with lab (.*)", done.stdout)
    assert removal, done.stdout + done.stderr
    try:
        assert done.returncode == 1
        assert "--only kill:web --keep" in done.stdout
        assert "1/2" in lab(*removal[1].replace("down", "ssh").split(), "manager-1", "--", "docker service ls").stdout
    finally:
        lab(*removal[1].split())


def test_any_program_is_told_of_its_files_outside_of_volumes_and_of_its_forced_end() -> None:
    keeper = "mkdir /srv /cache; echo same >/srv/page; hostname | tee /srv/orders >/cache/key; httpd -h /srv; sleep 1d; :"
    Path("compose.yaml").write_text(
        json.dumps({"services": {"web": {"image": "busybox", "command": ["sh", "-c", keeper], "stop_grace_period": "2s"}}})
    )
    report = survive("--managers=1", "--only=update", "--no-advice")
    assert (causes(report), report["exitStatus"]) == (["outsideData web", "killed web"], 1)
    assert report["causes"][0]["harms"][0]["text"] == "web lost /srv/orders, outside of its volumes"


@pytest.mark.parametrize(("header", "is_harmed"), [("SQLite format 3", True), ("uploaded picture", False)], ids=["sqlite", "uploads"])
def test_replicas_may_share_a_volume_unless_it_has_a_database_of_sqlite(header: str, is_harmed: bool) -> None:
    web = {
        "image": "busybox",
        "init": True,
        "command": ["sh", "-c", f"echo {header} >/data/file; exec httpd -f -h /data"],
        "volumes": ["data:/data"],
        "deploy": {"replicas": 2, "update_config": {"order": "start-first"}},
    }
    Path("compose.yaml").write_text(json.dumps({"services": {"web": web}, "volumes": {"data": {}}}))
    report = survive("--managers=1", "--only=update", "--no-advice")
    assert ("sharedVolume" in [damage["kind"] for damage in report["trials"][0]["damages"]]) == is_harmed


def test_a_task_cannot_move_while_the_registry_is_away() -> None:
    copy("one-replica")
    report = survive("--managers=1", "--workers=1", "--only=registry", "--no-advice")
    assert (causes(report), report["trials"][0]["backAfter"]) == (["missingImage web"], "withNode")


def test_a_broken_release_that_looks_successful_needs_a_health_check() -> None:
    copy("no-health-check")
    report = survive("--only", "release", "--swarms", "1")
    assert (report["exitStatus"], report["trials"][0]["outage"]) == (1, "never")
    assert_names_the_flaw(report)


def test_an_interruption_leaves_the_report_so_far() -> None:
    copy("sound")
    command = ["lab", "try", "compose.yaml", "--survive", "--swarms", "1", "--only", "update,kill,power"]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as process:
        assert process.stdout
        next(line for line in process.stdout if line.startswith("trials | 1 of 3 done"))
        process.send_signal(signal.SIGINT)
        rest = process.stdout.read()
    assert process.returncode == 130
    assert "was interrupted: 1 of 3 trials, 1 survived" in rest
    assert "was interrupted" in Path("survive.html").read_text()


def test_a_stack_that_does_not_start_says_why_and_has_no_trials() -> None:
    Path("compose.yaml").write_text("services: {web: {image: busybox, command: cat /nothing, deploy: {restart_policy: {delay: 1s}}}}")
    done = lab("try", "compose.yaml", "--survive", "--managers", "1")
    assert done.returncode == 1
    assert "| cat: can't open '/nothing'" in done.stdout
    assert "there are no trials" in done.stdout
    assert not Path("survive.html").exists()
