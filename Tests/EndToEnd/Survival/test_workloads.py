"""The user's own commands, and the step from a former release."""

import json
from pathlib import Path

from attempts import lab, survive

ALONE = ("--managers", "1", "--swarms", "1")
SERVER = {"image": "busybox", "init": True, "command": "httpd -f -h /tmp", "ports": ["8080:80"]}
FILES = "docker exec $(docker ps --quiet --filter name=${STACK}_web)"


def compose(name: str, **services: dict[str, object]) -> None:
    Path(name).write_text(json.dumps({"services": services, "volumes": {"data": {}}}))


def test_the_commands_of_the_user_find_what_a_container_loses() -> None:
    compose("compose.yaml", web=SERVER | {"volumes": ["data:/data"]})
    report = survive(
        *ALONE,
        "--only=update",
        f"--write={FILES} touch /tmp/$N",
        f"--read={FILES} ls /tmp",
        f"--before={FILES} sh -c 'echo 1 >/tmp/index.html'",
        "--during=curl -fsS http://$NODE:8080/ >>$TRIAL_DIR/answers",
        "--after=test -s $TRIAL_DIR/answers && curl -fsS http://$NODE:8080/",
    )
    (trial,) = report["trials"]
    assert [damage["kind"] for damage in trial["damages"]] == ["lostWrites", "failedCheck"]
    assert 0 < trial["writes"][""]["lost"] < trial["writes"][""]["acknowledged"]

    (trial,) = survive(*ALONE, "--only=update", f"--write={FILES} touch /data/$N", f"--read={FILES} ls /data")["trials"]
    assert (trial["verdict"], trial["writes"][""]["lost"]) == ("survived", 0)


def test_a_directory_of_the_nodes_is_empty_before_each_trial_and_stays_on_its_node() -> None:
    compose("compose.yaml", web=SERVER | {"user": "1000", "volumes": ["/mnt/my shop/data:/data", "/usr/share:/share"]})
    # The first command fails if an earlier run of it has left its directory.
    before = f"--before={FILES} mkdir /data/once && {FILES} test -d /share/misc"
    assert [trial["verdict"] for trial in survive(*ALONE, "--only=update,kill", "--no-advice", before)["trials"]] == ["survived"] * 2

    (trial,) = survive(*ALONE, "--workers=1", "--only=update", "--no-advice")["trials"]
    assert [damage["kind"] for damage in trial["damages"]] == ["lostData"]


def test_a_writer_that_stores_nothing_is_refused_before_any_trial() -> None:
    compose("compose.yaml", web=SERVER)
    done = lab("try", "compose.yaml", "--survive", *ALONE, "--write=curl -s http://$NODE:8080/$N", "--read=true")
    assert (done.returncode, "writes before any trial" in done.stderr) == (2, True), done.stderr


def test_the_step_to_a_release_and_back_is_rehearsed() -> None:
    compose("old.yaml", web=SERVER, retired=SERVER | {"ports": []})
    compose("compose.yaml", web=SERVER | {"environment": ["NEW=1"]}, added=SERVER | {"ports": ["8081:80"]})
    report = survive(*ALONE, "--from=old.yaml", "--only=upgrade,downgrade", "--summary=summary.md")
    assert [(trial["id"], trial["verdict"]) for trial in report["trials"]] == [("upgrade", "survived"), ("downgrade", "survived")]
    assert all(trial["failedRequests"] > 0 for trial in report["trials"])
    assert "| ok | step from the former release |" in Path("summary.md").read_text()


def test_a_release_that_only_starts_without_the_former_data_fails_the_step() -> None:
    def release(command: str) -> dict[str, object]:
        deploy = {"update_config": {"failure_action": "rollback"}, "restart_policy": {"delay": "1s"}}
        return SERVER | {"command": ["sh", "-c", f"{command} && exec httpd -f -h /tmp"], "volumes": ["data:/data"], "deploy": deploy}

    compose("old.yaml", web=release("touch /data/v1"))
    compose("compose.yaml", web=release("test ! -e /data/v1"))
    report = survive(*ALONE, "--from=old.yaml", "--only=upgrade")
    assert report["exitStatus"] == 1
    assert [damage["kind"] for damage in report["trials"][0]["damages"]] == ["failedRelease"]
