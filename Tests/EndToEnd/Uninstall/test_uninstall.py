"""`machine uninstall` removes all that a user's labs have created, and nothing of anybody else's."""

import json
import os
import shutil
from pathlib import Path

import pytest
from harness import sh

IMAGES = Path(os.environ["MACHINE_CACHE_PATH"], "images")
POOL = Path("/var/lib/libvirt/images/swarmlab")
LAB = "name: shop\nstandIns: true\nallow: [none]\nmachines: {m1: {role: none}}\n"
#: The link of `new_home`, which Swarmlab has not created.
LINK = [".docker", ".docker/machine", ".docker/machine/cache", ".docker/machine/cache/images"]


def new_home(folder: Path) -> Path:
    """Returns a home whose store has the built images. They are behind a link, so that they outlast the test."""
    cache = folder / ".docker/machine/cache"
    cache.mkdir(parents=True)
    (cache / "images").symlink_to(IMAGES)
    return folder


@pytest.fixture(autouse=True)
def home(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    for name in ("MACHINE_CACHE_PATH", "MACHINE_STORAGE_PATH", "DOCKER_CONFIG", "XDG_CONFIG_HOME"):
        monkeypatch.delenv(name, raising=False)
    folder = new_home(tmp_path / "home")
    monkeypatch.setenv("HOME", str(folder))
    monkeypatch.setenv("DOCKER_CONFIG", str(folder / ".docker"))
    monkeypatch.setenv("MACHINE_STORAGE_PATH", str(folder / ".docker/machine"))
    monkeypatch.setenv("MACHINE_LIGHT", "1")
    monkeypatch.chdir(tmp_path)
    Path("lab.yaml").write_text(LAB)
    return folder


def on_the_host() -> list[str]:
    listings = [
        "for driver in qemu lxc; do virsh -q -c $driver:///system list --all --name; done",
        "virsh -q net-list --all --name",
        "virsh -q pool-list --all --name",
        "ip -o link | cut -d: -f2 | grep -vx ' lo' || :",
        "nft list tables | grep swarmlab || :",
        "pgrep -af 'registry serve|machine .* guar[d]' | grep -v pgrep || :",
        f"[ ! -e {POOL} ] || ls -A {POOL}",
    ]
    return [line for listing in listings for line in sh(listing).splitlines()]


def files(folder: Path) -> list[str]:
    return sorted(str(file.relative_to(folder)) for file in folder.rglob("*"))


def test_nothing_stays_of_labs_instances_machines_and_the_cache(home: Path) -> None:
    sh("lab up lab.yaml && lab up --instance job7 lab.yaml && machine create n1 lost")
    sh("MACHINE_LIGHT=0 lab up --instance cached lab.yaml && lab down --instance cached shop")
    shutil.rmtree(home / ".docker/machine/machines/lost")

    before = on_the_host(), files(home)
    listing = sh("echo n | machine uninstall", status=1)
    for expected in ("shop, job7/shop, 1 in the cache", "m1, n1, job7/m1, lost", str(POOL), "Nothing was removed"):
        assert expected in listing
    assert (on_the_host(), files(home)) == before

    sh("echo y | machine uninstall")
    assert on_the_host() == []
    assert files(home) == LINK
    assert any(IMAGES.iterdir())
    assert "nothing of yours" in sh("machine uninstall")
    assert files(home) == LINK


def test_what_belongs_to_others_stays(home: Path, tmp_path: Path) -> None:
    store = home / ".docker/machine"
    other = new_home(tmp_path / "other") / ".docker/machine"
    sh(f"machine create mine && machine -s {other} create theirs")
    (store / "machines/cloud").mkdir()
    (store / "machines/cloud/config.json").write_text(json.dumps({"ConfigVersion": 3, "DriverName": "digitalocean", "Driver": {}}))
    (store / "cache/boot2docker.iso").touch()
    (home / ".docker/config.json").write_text("{}")

    output = sh("machine uninstall -y")
    assert "stay with their keys and certificates: cloud" in output
    assert "Kept the storage pool" in output
    kept = [name for name in files(home / ".docker") if not name.startswith("machine/certs/") and (home / ".docker" / name).is_file()]
    assert kept == ["config.json", "machine/cache/boot2docker.iso", "machine/machines/cloud/config.json"]
    assert (store / "certs/ca-key.pem").exists()
    assert sh(f"machine -s {other} ssh theirs docker run --rm busybox echo alive").endswith("alive")

    sh(f"machine -s {other} uninstall -y")
    assert on_the_host() == []


def test_a_certificate_authority_from_before_the_first_machine_stays(home: Path, tmp_path: Path) -> None:
    other = new_home(tmp_path / "other") / ".docker/machine"
    sh(f"machine -s {other} create first && mv {other}/certs {home}/.docker/machine && machine -s {other} uninstall -y")
    sh("machine create n1 && machine uninstall -y")
    assert sorted(file.name for file in (home / ".docker/machine").iterdir()) == ["cache", "certs"]


def test_the_network_of_a_machine_that_stays_remains_closed(home: Path) -> None:
    store = home / ".docker/machine"
    sh("lab up lab.yaml")
    (store / "labs/shop.json").unlink()
    configuration = store / "machines/m1/config.json"
    text = configuration.read_text()
    configuration.write_text("{")
    assert "needs its rules" in sh("machine uninstall -y", fails=True)
    assert "swarmlab" in sh("nft list tables")

    configuration.write_text(text)
    sh("machine uninstall -y")
    assert on_the_host() == []


def test_a_class_has_to_end_first(home: Path) -> None:
    (home / ".docker/machine/classes").mkdir()
    (home / ".docker/machine/classes/monday.json").write_text("{}")
    before = files(home)
    assert "lab class down monday" in sh("machine uninstall -y", fails=True)
    assert files(home) == before


def test_a_folder_that_is_no_store_keeps_its_files(tmp_path: Path) -> None:
    (tmp_path / "project/labs").mkdir(parents=True)
    (tmp_path / "project/labs/shop.json").touch()
    sh("machine -s project uninstall -y")
    assert files(tmp_path / "project") == ["labs", "labs/shop.json"]


def test_a_project_that_is_the_store_keeps_its_files(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    listing = """
        certs/site.pem classes/monday/notes.md closed/issue-1/notes.md course.page.html finished-lessons.json hosts/prod/web1/id_rsa
        hosts.json instances/prod/main.tf labs/mine.yaml labs/mine.json labs/bin/tool loaded/shop/data.csv machines/web/main.tf
        networks/office/plan.md parked/idea/notes.md parked/todo.md pytest/test_a.py registry/compose.yaml trusted-lessons/a.yaml uploads/a
        labs/shop.lesson labs/shop.page.html labs/shop.run labs/shop.stages/one.yaml
        cache/.mine.lock cache/.building-site/a cache/digests/a cache/engines/docker-28.tar cache/images/logo.png cache/kernel.json
        cache/loaded/a cache/registry/a cache/served/a cache/systems/a.qcow2
    """
    names = listing.split()
    project = tmp_path / "project"
    for name in names:
        (project / name).parent.mkdir(parents=True, exist_ok=True)
        (project / name).write_text("the user's own")
    before = files(project)
    monkeypatch.setenv("MACHINE_STORAGE_PATH", str(project))
    monkeypatch.setenv("MACHINE_CACHE_PATH", str(IMAGES.parent))
    sh("lab up lab.yaml && lab down shop && lab up --instance prod lab.yaml && lab down --instance prod shop")
    assert "is not a machine" in sh("machine rm -f web", fails=True)
    monkeypatch.delenv("MACHINE_CACHE_PATH")
    sh("machine uninstall -y")
    assert [name for name in before if name not in files(project)] == []
    assert all((project / name).read_text() == "the user's own" for name in names)
    # The CA stays for the machine that the user's `machines/web` might be.
    assert [name for name in files(project) if name not in before and not name.startswith("certs/")] == []


def test_a_new_certificate_authority_does_not_replace_the_certificates_of_a_project(tmp_path: Path) -> None:
    sh("mkdir -p project/certs; echo mine | tee project/certs/cert.pem project/certs/key.pem; touch -d yesterday project/certs/*")
    assert "did not create" in sh("machine -s project create --driver none --url tcp://127.0.0.1:9 web1", fails=True)
    assert sh("cat project/certs/*") == "mine\nmine"


def test_make_uninstall_keeps_other_programs_with_the_same_names(tmp_path: Path) -> None:
    names = ["bin/lab", "bin/machine", "share/bash-completion/completions/docker-machine", "share/swarmlab/labs/mine.yaml"]
    for name in names:
        (tmp_path / "prefix" / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / "prefix" / name).write_text("another program's")
    before = files(tmp_path / "prefix")
    sh(f"{Path(__file__).parents[3]}/scripts/build/uninstall-files prefix")
    assert files(tmp_path / "prefix") == before
