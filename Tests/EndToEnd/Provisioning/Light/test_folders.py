"""Folders and ports of the host."""

import subprocess
from pathlib import Path

from harness import on, sh


def test_a_container_reads_and_writes_the_files_of_the_user(project: Path) -> None:
    sh("mkdir 'my site'; cd 'my site'; echo first >café; echo private >../secret; ln -s ../secret link")
    sh("""cd 'my site'; VIRTUALBOX_SHARE_FOLDER="$PWD:$PWD" docker-machine create -d virtualbox n1""")
    site = f"'{project}/my site'"
    on("n1", f"docker run --detach --name box --restart always --init --volume {site}:/data busybox sleep 1000")
    assert on("n1", "docker exec box cat /data/café") == "first"
    on("n1", f"cd {site}; head -c 3M /dev/urandom >/tmp/large; cp /tmp/large .; git init -q repository; mv repository moved; rm -r moved")
    on("n1", "docker exec box sh -ec 'cd /data; chown 999 large; chmod 4755 large'")
    assert sh(f"sha256sum <{site}/large; stat -c '%u %a' {site}/large") == on("n1", "sha256sum </tmp/large; echo 0 755")
    assert "No such file" in on("n1", f"cat {site}/link", fails=True)

    for stop in ["stop", "kill"]:
        sh(f"machine {stop} n1; echo {stop} >{site}/café; machine start n1")
        assert on("n1", "docker start box >/dev/null; docker exec box cat /data/café") == stop


def test_locks_are_refused_unless_local_ones_are_wanted() -> None:
    sh("mkdir shared own; machine create --share shared:/shared --share own:/own:local-locks n1")
    record_lock = """python3 -c 'import fcntl, sys; fcntl.lockf(open(sys.argv[1], "w"), fcntl.LOCK_EX)'"""
    for _ in ("before", "after a restart"):
        for lock in ("flock {}/file true", record_lock + " {}/file"):
            assert "not implemented" in on("n1", lock.format("/shared"), fails=True)
            on("n1", lock.format("/own"))
        assert on("n1", "echo text >/shared/file; cat /shared/file") == "text"
        sh("machine restart n1")


def test_wrong_folders_are_refused() -> None:
    assert "there is no such folder" in sh("machine create --share missing:/data n1", fails=True)
    assert "would hide /home/docker/.ssh" in sh("machine create --share .:/home n1", fails=True)
    Path("lab.yaml").write_text("name: shared\nmanagers: {count: 1, folders: '.:/data'}\n")
    assert "students could change your files" in sh("lab class up lab.yaml", fails=True)


def test_published_ports_answer_at_localhost() -> None:
    Path("lab.yaml").write_text("name: forwarded\nmanagers: 1\n")
    sh("lab up lab.yaml")
    on("manager-1", "docker service create --quiet --name web --publish 80:80 whoami")
    with subprocess.Popen(["timeout", "120", "lab", "forward", "lab.yaml"], stdout=subprocess.PIPE, text=True) as forward:
        assert forward.stdout
        try:
            assert forward.stdout.readline() == "http://192.168.99.100:80\n"
            assert forward.stdout.readline() == "http://localhost:8080 leads to port 80 of the lab\n"
            assert "Hostname" in sh("curl -sS --retry 30 --retry-delay 1 --retry-all-errors localhost:8080")
            on("manager-1", "docker service rm web")
            assert forward.stdout.readline() == "Port 80 is no longer published\n"
        finally:
            forward.terminate()
