"""The faults that the host of a virtual machine causes, with real software. SLEEP is the time of the host's sleep, in seconds."""

import os
import time
from pathlib import Path

import pytest
from harness import eventually, on, sh

SLEEP = int(os.environ.get("SLEEP", "240"))
MEMBERS = ["a", "b", "c"]
ETCD = """\
cat >/etc/systemd/system/member.service <<END
[Service]
ExecStart=etcd --name $(hostname) --data-dir /var/lib/member --heartbeat-interval 500 --election-timeout 5000 \\
    --listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls http://$(hostname):2380 \\
    --initial-cluster a=http://a:2380,b=http://b:2380,c=http://c:2380
[Install]
WantedBy=multi-user.target
END
systemctl enable --now member
"""


@pytest.fixture(autouse=True)
def virtual_machines(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("MACHINE_LIGHT", "0")
    monkeypatch.setenv("LAB_CACHE_SIZE", "0")


def swarm_with_a_task(orchestrator: str) -> str:
    """Returns the ID of a task on the worker, which could also run on the manager."""
    Path("lab.yaml").write_text(f"{{name: held, orchestrator: {orchestrator}, standIns: true, managers: 1, workers: 1}}")
    sh("lab up", timeout=1500)
    set_availability("pause")
    on("manager-1", "docker service create --quiet --name web whoami")
    set_availability("active")
    return task()


def set_availability(availability: str) -> None:
    """Docker refuses the update as "out of sequence" if the node has reported a change since the client read it."""
    eventually(lambda: on("manager-1", f"docker node update --availability {availability} manager-1 || :") == "manager-1", 120)


def task() -> str:
    return on("manager-1", "docker service ps --quiet --filter desired-state=running web")


def seconds_behind(machine: str) -> float:
    before = time.time()
    return before - float(on(machine, "date +%s.%N"))


def test_a_paused_worker_loses_its_task_after_30_seconds_and_not_after_3() -> None:
    first = swarm_with_a_task("engine")
    sh("lab fault pause worker-1 --for 3s; sleep 30")
    assert task() == first

    # No command of lab runs until the end.
    assert sh("lab fault pause worker-1 --for 30s >/dev/null; machine status worker-1") == "Paused"
    eventually(lambda: sh("machine status worker-1") == "Running", 45)
    assert task() != first
    eventually(lambda: seconds_behind("worker-1") < 2, 15)

    sh("lab fault pause worker-1 --for 5s")
    assert "suspended" not in sh("lab status; lab ls; lab exec --on manager-1 -- true")
    sh("kill -KILL $(cat $MACHINE_STORAGE_PATH/labs/.held.faults.pid) || :; sleep 6; lab status")
    assert sh("machine status worker-1") == "Running"


def test_writes_wait_during_a_stall_while_ping_works() -> None:
    Path("lab.yaml").write_text("{name: held, defaults: {role: none}, machines: {a: , b: }}")
    sh("lab up", timeout=1500)
    writer = "import os, time\nf = os.open('data', os.O_WRONLY | os.O_CREAT | os.O_SYNC)\nwhile True:\n os.write(f, b'x')\n print(time.time())\n time.sleep(0.1)"
    on("a", f'nohup python3 -u -c "{writer}" >/dev/shm/writes 2>&1 &')
    eventually(lambda: on("a", "cat /dev/shm/writes"), 60)

    sh("lab fault stall a --for 5m")
    start = time.time()
    on("b", "ping -c 3 a")
    assert "during the fault" in sh("lab checkpoint now", fails=True)
    time.sleep(max(0, start + 60 - time.time()))
    sh("lab heal")
    healed = time.time()
    writes = [float(line) for line in on("a", "sleep 1; cat /dev/shm/writes").split()]
    assert [instant for instant in writes if start + 3 < instant < start + 57] == []
    assert min(instant for instant in writes if instant > start + 57) < healed + 2

    sh("lab fault stall a --for 10s")
    on("a", "dd if=/dev/zero of=more bs=4k count=3 oflag=sync")
    eventually(lambda: "Fault" not in sh("lab status"), 30)


def test_a_restored_member_of_etcd_finds_its_log_too_short() -> None:
    """The same failure as in etcd-io/etcd#13509."""
    Path("etcd.sh").write_text(ETCD)
    Path("lab.yaml").write_text("{name: held, defaults: {role: none, provision: {run: ./etcd.sh}}, machines: {a: , b: , c: }}")
    sh("lab up", timeout=1500)
    put = """curl -fsS -m 20 localhost:2379/v3/kv/put -d '{"key": "YQ==", "value": "Yg=="}' """
    eventually(lambda: "revision" in on("c", f"{put} || :"))
    # Only a leader that stays remembers how far the restored member had come.
    follower = next(name for name in MEMBERS if "etcd_server_is_leader 0" in on(name, "curl -s localhost:2379/metrics"))
    on(follower, "echo old >file; sync")
    sh("lab checkpoint night")
    on(follower, f"echo new >file; sync; for _ in 1 2 3 4 5; do {put}; done")

    sh(f"lab fault restore {follower} --checkpoint night")
    assert on(follower, "cat file") == "old"
    eventually(lambda: "Was the raft log corrupted, truncated, or lost?" in on(follower, "journalctl -u member"), 180)
    assert "revision" in on(next(name for name in MEMBERS if name != follower), put)
    sh("lab rewind night")
    assert on(follower, "cat file; systemctl is-active member") == "old\nactive"


@pytest.mark.parametrize("orchestrator", ["swarmd", "engine"])
def test_a_swarm_outlasts_the_sleep_of_its_host(orchestrator: str) -> None:
    """Stopped processes see their clocks jump, as guests of KVM do when their host wakes."""
    first = swarm_with_a_task(orchestrator)
    processes = sh("cat /run/libvirt/qemu/manager-1.pid; echo; cat /run/libvirt/qemu/worker-1.pid").split()
    sh(f"kill -STOP {' '.join(processes)}; sleep {SLEEP}; kill -CONT {' '.join(processes)}", timeout=SLEEP + 60)
    time.sleep(45)
    assert on("manager-1", "docker node ls --format '{{.Status}}'") == "Ready\nReady"
    assert max(abs(seconds_behind(name)) for name in ["manager-1", "worker-1"]) < 5
    eventually(lambda: on("manager-1", "docker service ls --format '{{.Replicas}}'") == "1/1", 120)
    # Docker's leader takes the jump for missed heartbeats, and may replace the task.
    assert orchestrator == "engine" or task() == first
