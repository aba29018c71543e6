"""`lab try --survive` with real servers. Each test has the trials that decide on its stack."""

import os
import re
import shutil
import subprocess
from pathlib import Path

import pytest
from attempts import Report, causes, changes, lab, survive

STACKS = Path(__file__).parent / "stacks"
ALONE = ("--managers", "1", "--swarms", "1")


@pytest.fixture(autouse=True)
def project(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    shutil.copytree(STACKS, tmp_path / "shop")
    monkeypatch.chdir(tmp_path / "shop")


def choose(stack: str, *others: str) -> None:
    """Makes a stack the file compose.yaml, and loads the images."""
    shutil.copy(f"{stack}.yaml", "compose.yaml")
    text = "".join(Path(file).read_text() for file in ("compose.yaml", *others))
    for image in set(re.findall(r"trial/(\w+)", text)):
        subprocess.run(["lab", "load", f"{os.environ['SOFTWARE']}/{image}.tar"], check=True)


def damages(report: Report) -> dict[str, list[str]]:
    return {trial["id"]: [f"{damage['kind']} {damage['service']}" for damage in trial["damages"]] for trial in report["trials"]}


def test_each_database_gets_writes_without_an_option_and_light_machines_do_not_judge_the_power() -> None:
    choose("databases")
    update, blackout = survive(*ALONE, "--only=update:mongo,blackout", "--no-advice")["trials"]
    assert sorted(update["writes"]) == ["mariadb", "mongo", "mysql", "postgres", "redis", "valkey"]
    assert all(count["acknowledged"] > 0 and count["lost"] == 0 for count in update["writes"].values())
    assert update["verdict"] == "survived"
    # MongoDB's default confirms a write before its journal has it.
    assert blackout["verdict"] == "unknown" or [damage["service"] for damage in blackout["damages"]] == ["mongo"]
    late = {doubt.split()[0]: doubt.split()[-1] for doubt in blackout["doubts"] if "can lose writes" in doubt}
    assert late == {
        "mariadb": "innodb_flush_log_at_trx_commit=2",
        "mongo": "replication=off",
        "postgres": "fsync=off",
        "valkey": "appendfsync=everysec",
    }


@pytest.mark.parametrize(("others", "harmed"), [((), {"postgres", "redis"}), (("power-safe.yaml",), set())], ids=["unsafe", "safe"])
def test_a_power_failure_of_a_virtual_machine_loses_only_unsynced_writes(
    others: tuple[str, ...], harmed: set[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("MACHINE_LIGHT", "0")
    choose("power")
    found: set[str] = set()
    # A power failure just after a sync loses nothing.
    for _ in range(3):
        (trial,) = survive(*others, *ALONE, "--only=blackout", "--timeout=15m", "--no-advice")["trials"]
        # Redis may also refuse a file whose end is damaged.
        found |= {damage["service"] for damage in trial["damages"]}
        if found >= harmed:
            break
    assert found == harmed
    assert trial["verdict"] == ("failed" if harmed else "survived")
    assert harmed or all(trial["writes"][service]["acknowledged"] > 0 for service in ("postgres", "redis"))


def test_a_wrong_password_is_no_pass() -> None:
    Path("locked.yaml").write_text("services: {db: {image: trial/redis:7, command: [--user, default, 'on', '>a', '+@all']}}")
    choose("locked")
    (trial,) = survive(*ALONE, "--only=update")["trials"]
    assert (trial["verdict"], trial["doubts"]) == ("unknown", ["db has acknowledged no write"])


def test_redis_without_a_volume_loses_its_writes_and_gets_no_second_primary() -> None:
    choose("replica")
    report = survive(*ALONE, "--only=kill")
    assert report["databases"] == ["primary"]
    assert damages(report) == {"kill:primary": ["lostData primary", "lostWrites primary"], "kill:replica": []}
    assert [trial["verdict"] for trial in report["trials"]] == ["failed", "survived"]
    assert changes(report) == ["primary volumes: [primary-data:/data]"]
    assert "# BY HAND: first copy" in Path("survive.override.yaml").read_text()


def test_a_read_only_server_is_a_replica_only_if_writes_reach_it() -> None:
    choose("standby")
    report = survive(*ALONE, "--only=kill:standby", "--no-advice")
    assert report["databases"] == ["cache", "primary"]
    assert report["trials"][0]["verdict"] == "survived"
    for start in ("standby is a read-only replica", "orphan takes no writes (it is read-only", "cache does not say when it syncs"):
        assert any(note.startswith(start) for note in report["notes"]), report["notes"]


def test_a_replica_set_of_mongodb_has_a_primary_and_a_replica() -> None:
    choose("replica-set")
    report = survive(*ALONE, "--only=blackout", "--no-advice")
    assert report["databases"] == ["first"]
    assert "second is a read-only replica, so it gets no writes" in report["notes"]
    assert "first can lose writes, because it has w=1" in report["trials"][0]["doubts"]


def test_a_volume_at_the_wrong_path_fails_all_trials_and_the_override_leaves_only_unsynced_writes() -> None:
    choose("queue")
    report = survive(*ALONE, "--thorough")
    assert "mount a named volume at /data" in report["dangers"][0]["text"]
    assert "lostWrites redis" in damages(report)["update:redis"]
    assert {trial["verdict"] for trial in report["trials"]} == {"failed"}
    rest = {trial["id"]: trial["verdict"] for trial in report["trialsWithAdvice"] if trial["verdict"] != "survived"}
    assert rest == dict.fromkeys(["kill:redis", "power:manager-1", "blackout"], "failed")
    assert report["droppedAdvice"] == []
    assert "--appendfsync always" in next(cause for cause in report["causes"] if cause["kind"] == "lostWrites")["suggestions"][0]


@pytest.mark.parametrize("stack", ["overlap", "overlap-files"])
def test_two_tasks_on_one_volume_fail_and_have_to_stop_first(stack: str) -> None:
    choose(stack)
    report = survive(*ALONE, "--only=update")
    assert "sharedVolume db" in damages(report)["update:db"]
    assert changes(report) == ["db update_config.order: stop-first"]


@pytest.mark.parametrize(("stack", "service", "probe"), [("redirect", "web", ":80/orders"), ("login", "db", ":8000/notes")])
def test_a_redirect_to_https_does_not_hide_an_outage(stack: str, service: str, probe: str) -> None:
    choose(stack)
    report = survive(*ALONE, f"--only=kill:{service}", f"--probe={service}={probe}", "--max-outage=15s", "--no-advice")
    assert (report["exitStatus"], report["probes"][0]["status"]) == (1, 200)
    assert report["trials"][0]["outage"] > 15


def test_a_probe_that_does_not_need_its_service_is_refused() -> None:
    choose("cascade")
    done = lab("try", "compose.yaml", "--survive", *ALONE, "--probe=web=:80/status")
    assert (done.returncode, "answers with 200 also while web is down" in done.stderr) == (2, True), done.stderr


def test_a_password_of_the_proxy_counts_only_with_the_login() -> None:
    files = ("proxy-app.yaml", "proxy-password.yaml")
    choose("proxy", *files)
    options = (*files, *ALONE, "--only=kill:app", "--max-outage=1s", "--no-advice")
    assert survive(*options)["trials"][0]["verdict"] == "unknown"
    report = survive(*options, "--probe=https://staff:example@notes.example.com/")
    assert report["trials"][0]["verdict"] == "failed"
    assert "staff:example" not in str(report) + Path("survive.html").read_text()


def test_the_health_check_of_a_proxy_does_not_ask_its_backend() -> None:
    choose("cascade")
    report = survive(*ALONE, "--only=release:nginx")
    (check,) = (change for change in changes(report) if "healthcheck" in change)
    assert "http://" not in check


def test_a_slow_database_is_back_when_it_answers() -> None:
    choose("slow")
    (trial,) = survive(*ALONE, "--only=kill:db", "--no-advice")["trials"]
    assert (trial["verdict"], trial["backAfter"] > 40) == ("survived", True)


def test_an_external_secret_needs_no_option() -> None:
    choose("secret")
    report = survive(*ALONE, "--only=kill", "--probe=:8080/password")
    assert report["exitStatus"] == 0


@pytest.mark.parametrize(("stack", "lost"), [("notes", {"db"}), ("voting", {"db", "redis"})])
def test_data_that_stay_on_their_node_are_lost_writes(stack: str, lost: set[str]) -> None:
    choose(stack)
    report = survive("--only=" + ",".join(f"drain:{service}" for service in lost), "--swarms=1", "--no-advice")
    assert {found.split()[1] for trial in damages(report).values() for found in trial if found.startswith("lostWrites")} == lost


def test_one_run_names_the_flaws_of_the_helpdesk_and_their_changes_let_it_survive() -> None:
    choose("helpdesk")
    report = survive()
    assert causes(report) == [
        "lostVolume uploads",
        "lostWrites redis",
        "brokenRelease db",
        "brokenRelease redis",
        "brokenRelease worker",
        "dependentCheck web",
        "killed web",
    ]
    cured = survive("survive.override.yaml", "helpdesk-by-hand.yaml")
    assert (causes(cured), cured["exitStatus"]) == ([], 0)


@pytest.mark.parametrize("stack", ["cascade", "notes", "overlap", "queue", "replica", "voting"])
def test_the_quick_plan_names_the_causes_of_the_thorough_one(stack: str) -> None:
    choose(stack)
    assert causes(survive("--no-advice")) == causes(survive("--no-advice", "--thorough"))


def test_the_writer_leaves_a_replica_of_mariadb_alone() -> None:
    choose("replication")
    status = "docker exec $(docker ps -qf name=replica) mariadb -h 127.0.0.1 -pexample -e 'show replica status\\G'"
    report = survive(*ALONE, "--only=kill:replica", "--no-advice", f"--after=sleep 3; {status} | grep 'Slave_SQL_Running: Yes'")
    assert (report["databases"], report["trials"][0]["verdict"]) == (["primary"], "survived")
    assert report["causes"][0]["harms"][0]["text"].startswith("the server has sync_binlog=0")


def test_the_writer_is_outside_of_the_memory_limit_and_of_the_schema_and_ends_with_its_trial() -> None:
    choose("overlap")
    container = "$(docker ps -qf name=db)"
    tables = f"docker exec -e PGPASSWORD=example {container} psql -h 127.0.0.1 -U postgres -Atc '\\dt public.*'"
    clients = f'docker exec {container} sh -c "grep -lx psql /proc/*/comm | wc -l"'
    # Docker lists the processes of the container's cgroup. One client is the writer of this trial.
    after = f'test -z "$({tables})" && test "$({clients})" -le 1 && ! docker top {container} | grep psql'
    assert survive(*ALONE, "--only=kill", "--no-advice", f"--after={after}")["trials"][0]["verdict"] == "survived"
