"""A few trials of `lab try --survive` on light machines."""

import signal
import subprocess
from pathlib import Path
from xml.etree import ElementTree

from attempts import assert_names_the_flaw, copy, lab, survive


def test_data_that_stay_behind_fail_and_get_advice_that_docker_accepts() -> None:
    copy("moving-data")
    original = Path("compose.yaml").read_text()
    report = survive("--only", "drain", "--swarms", "1", "--junit", "junit.xml")
    assert report["exitStatus"] == 1
    assert [damage["text"] for damage in report["trials"][0]["damages"]] == ["the data of db stayed on manager-2"]
    assert (report["unprobed"], report["inside"]) == (["db"], {"db": 80})
    assert_names_the_flaw(report)
    assert ElementTree.parse("junit.xml").getroot().get("failures") == "1"
    assert Path("compose.yaml").read_text() == original
    # The client of Debian 12 cannot print a stack.
    docker = subprocess.check_output(["machine", "image", "unpack"], text=True).strip() + "/usr/bin/docker"
    merged = subprocess.check_output([docker, "stack", "config", "-c", "compose.yaml", "-c", "survive.override.yaml"], text=True)
    assert "node.labels.data.shop_db == yes" in merged
    assert lab("validate", "survive-labs/drain-manager-2.yaml").returncode == 0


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
        next(line for line in process.stdout if line.startswith("trials | 1 of 6 done"))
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
