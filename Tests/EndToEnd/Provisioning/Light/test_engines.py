"""Versions of the Docker Engine."""

import platform
from pathlib import Path

import pytest
from harness import on, sh

VERSION = "docker version --format '{{.Client.Version}} {{.Server.Version}}' | sed 's/+[a-z0-9]*//g'"


def pack(name: str, change: str = ":") -> None:
    """Packs Debian's engine in the form of Docker's static archives."""
    sh(f"mkdir files && tar -xf $(machine image engine 28) -C files && cd files/docker && {change}")
    sh(f"tar -c -C files docker | gzip -1 >{name} && rm -r files")


def test_an_upgrade_keeps_the_swarm_and_a_broken_engine_is_taken_back(server: int) -> None:
    sh("machine create --engine-version 20.10 n1")
    assert on("n1", VERSION) == "20.10.24 20.10.24"
    on("n1", "docker swarm init && docker service create --quiet --name web --publish 80:80 whoami")

    pack("docker.tgz")
    digest = sh("sha256sum docker.tgz").split()[0]
    url = f"http://127.0.0.1:{server}/docker.tgz"
    assert f"has the digest {digest}" in sh(f"machine upgrade --engine-version '{url}#sha256={'0' * 64}' n1", fails=True)
    assert "runs Docker 28.5.2" in sh(f"machine upgrade --engine-version '{url}#sha256={digest}' n1")

    pack("broken.tgz", "cp /usr/bin/true dockerd")
    assert "Docker 28.5.2+dfsg4 runs again" in sh("machine upgrade --engine-version broken.tgz n1", fails=True)
    sh("machine restart n1")
    assert on("n1", VERSION) == "28.5.2 28.5.2"
    assert "Hostname" in sh("curl -sS --retry 90 --retry-delay 1 --retry-all-errors --max-time 2 $(machine ip n1)")

    sh("machine upgrade --engine-version 26 n1")
    assert on("n1", VERSION) == "26.1.5 26.1.5"
    assert on("n1", "ls /usr/local/lib/docker-engine").split() == ["current", "debian"]


def test_containers_of_docker_29_may_open_fewer_files() -> None:
    """Debian's engine with another version number takes the place of Docker 29."""
    pack("docker.tgz", r"sed -i 's/28\.5\.2/29.5.2/g' dockerd")
    limit = "docker run --quiet --rm busybox sh -c 'ulimit -Sn'"
    sh("machine create --engine-version docker.tgz n1")
    assert on("n1", limit) == "1024"
    sh("machine upgrade --engine-version 28 n1")
    assert int(on("n1", limit)) > 1024


def test_versions_come_from_dockers_archives_and_their_digests_are_recorded(server: int) -> None:
    """Debian's engine takes the place of each archive, in a cache of its own."""
    pack("docker.tgz")
    digest, folder = sh("sha256sum docker.tgz").split()[0], f"linux/static/stable/{platform.machine()}"
    sh(f"mkdir -p {folder}; for version in 27.5.1 28.5.2 29.10.2; do ln docker.tgz {folder}/docker-$version.tgz; done")
    site = f"SWARMLAB_ENGINE_MIRROR=http://127.0.0.1:{server}/"
    root = Path(__file__).parents[4]
    table = (root / "Sources/Machine/Core/Scripts/engines.txt").read_text()
    for number, version in [("27", "27.5.1"), ("28.x", "28.5.2"), ("29", "29.10.2")]:
        # This mirror no longer has Debian's package.
        gone = f"http://127.0.0.1:{server}/gone"
        output = sh(f"{site} MIRROR={gone} SNAPSHOT_MIRROR={gone} MACHINE_CACHE_PATH=$PWD/cache machine image engine {number} || :")
        if f"{version} {platform.machine()} - " in table:
            assert f"machine image engine --trust {number}" in output
            assert not [*Path("cache/engines").glob("*.tar")]
        else:
            assert f"has the digest {digest}" in output

    rows = [
        f"{version} x {known} https://download.docker.com/{folder}/docker-{version}.tgz"
        for version, known in [("27.5.1", "-"), ("29.7.2", "ab")]
    ]
    Path("table").write_text("\n".join([*rows, rows[0].replace("27.5.1", "1.0")]))
    assert "cannot download" in sh(f"{site} {root}/scripts/generate/engines table", fails=True)
    assert [row.split()[2] for row in Path("table").read_text().splitlines()] == [digest, "ab", "-"]


def test_validate_rejects_a_version_without_a_digest_and_its_command_solves_that(server: int, monkeypatch: pytest.MonkeyPatch) -> None:
    folder = f"linux/static/stable/{platform.machine()}"
    sh(f"mkdir -p docker {folder}; cp /usr/bin/true docker/dockerd; tar -czf {folder}/docker-29.10.2.tgz docker")
    monkeypatch.setenv("SWARMLAB_ENGINE_MIRROR", f"http://127.0.0.1:{server}")
    monkeypatch.setenv("MACHINE_CACHE_PATH", str(Path("cache").absolute()))
    Path("new.yaml").write_text("name: new\nmachines:\n  a: {role: none, engine: {version: 29}}\n")
    Path("upgrade.yaml").write_text("name: upgrade\nmanagers: 1\nsteps:\n  - upgrade: 29\n")
    assert sh("lab validate upgrade.yaml", status=1).startswith("upgrade.yaml:4:")
    command = sh("lab validate new.yaml", status=1).partition("run: ")[2].splitlines()[0]
    assert sh(f"sha256sum {folder}/*").split()[0] in sh(command)
    sh("lab validate new.yaml; lab validate upgrade.yaml")


def test_a_snapshot_has_the_engine_that_debian_testing_has_replaced() -> None:
    """A script takes the place of apt, which would need Debian's signatures."""
    for version in ["28.5.2", "29.1.0"]:
        sh("mkdir -p tree/DEBIAN tree/usr/sbin; cp /usr/bin/true tree/usr/sbin/dockerd")
        Path("tree/DEBIAN/control").write_text(
            f"Package: docker.io\nVersion: {version}\nArchitecture: all\nMaintainer: x\nDescription: x\n"
        )
        sh(f"mkdir {version}; dpkg-deb --build tree {version}")
    Path("bin").mkdir()
    Path("bin/apt-get").write_text(f"""#!/bin/sh
        if grep -q 'snapshots/20[0-9]*T000000Z forky' sources.list; then version=28.5.2; else version=29.1.0; fi
        case $* in *download*) cp {Path.cwd()}/$version/*.deb . ;; esac""")
    Path("bin/apt-get").chmod(0o755)
    mirrors = "MIRROR=http://127.0.0.1:9/debian SNAPSHOT_MIRROR=http://127.0.0.1:9/snapshots"
    assert sh(f"PATH=$PWD/bin:$PATH {mirrors} MACHINE_CACHE_PATH=$PWD/cache machine image engine 28").endswith("docker-28.5.tar")


@pytest.mark.parametrize("version", ["26", "28"])
def test_an_engine_trusts_loopback_and_the_addresses_of_a_closed_network(version: str) -> None:
    sh(f"machine create --engine-version {version} n1")
    cidrs = on("n1", "docker info --format '{{range .RegistryConfig.InsecureRegistryCIDRs}}{{.}} {{end}}'").split()
    assert {"127.0.0.0/8", "198.18.255.254/32"} <= set(cidrs)
    on(
        "n1",
        """
        docker run -dq -p 5000:5000 registry:2 && docker pull -q busybox && docker tag busybox 127.0.0.1:5000/own
        curl -s --retry 20 --retry-all-errors 127.0.0.1:5000/v2/ && docker push -q 127.0.0.1:5000/own && docker pull -q 127.0.0.1:5000/own
        """,
    )


def test_an_engine_with_time_namespaces_and_without_runc_gets_a_warning() -> None:
    """A small program takes the place of each engine."""
    sh("mkdir docker; cp /usr/bin/true docker/dockerd")
    changes = {"old": ":", "new": "echo time-namespaces >>docker/dockerd", "whole": "cp /usr/bin/true docker/runc"}
    for name, change in changes.items():
        output = sh(f"{change}; tar -cf {name}.tar docker; MACHINE_CACHE_PATH=$PWD/cache machine image engine ./{name}.tar")
        assert ("without runc" in output) == (name == "new")


def test_packages_are_an_engine_with_the_containerd_store() -> None:
    sh("""mkdir -p packages tree/DEBIAN tree/usr/bin; tar -xf $(machine image engine 28) -C tree/usr/bin --strip-components 1
        printf 'Package: docker-ce\\nVersion: 28\\nArchitecture: all\\nMaintainer: none\\nDescription: none\\n' >tree/DEBIAN/control
        dpkg-deb -Znone --build tree packages/docker-ce.deb""")
    sh("machine create --engine-version packages --engine-opt feature=containerd-snapshotter n1")
    assert on("n1", "docker info --format '{{.Driver}}'") == "overlayfs"
    on("n1", "docker swarm init; docker network create --driver overlay --attachable shared")
    on("n1", "docker service create --quiet --name web --network shared whoami; docker run --detach --name box --init busybox sleep 1000")
    # This engine asks the node's name servers from the node's namespace.
    assert "Hostname" in on("n1", "docker network connect shared box; docker exec box wget -qO- web")
    on("n1", "docker exec box nslookup -type=a n1; docker network disconnect shared box; docker exec box nslookup -type=a n1")
    assert on("n1", "docker network inspect --format '{{.EnableIPv4}}' shared") == "true"
    assert "IPv4 cannot be disabled" in on("n1", "! docker network create --driver overlay --ipv4=false six 2>&1")

    assert "would not find the images and containers" in sh("machine upgrade --engine-version 20.10 n1", fails=True)
    assert "box" in on("n1", "docker ps")


@pytest.mark.parametrize(
    ("prepare", "source", "message"),
    [
        (":", "25", "download its archive from https://download.docker.com/"),
        (":", "missing.tgz", "missing.tgz does not exist"),
        ("echo '<html>' >page.tgz", "page.tgz", "neither a complete tar archive nor a Debian package"),
        ("mkdir docker; cp /usr/bin/true docker/docker; tar -czf client.tgz docker", "client.tgz", "contains no dockerd"),
        # The bytes 18 and 19 of a program name its processor.
        (
            "cp /usr/bin/true dockerd; printf '\\363' | dd of=dockerd bs=1 seek=18 conv=notrunc; tar -czf riscv.tgz dockerd",
            "riscv.tgz",
            "dockerd in riscv.tgz is not a program for Linux on",
        ),
    ],
)
def test_a_wrong_engine_is_named(prepare: str, source: str, message: str) -> None:
    sh(prepare)
    assert message in sh(f"machine create --engine-version {source} n1", fails=True)


def test_a_lab_runs_once_for_each_version() -> None:
    Path("compose.yaml").write_text("services: {web: {image: whoami, networks: {default: {driver_opts: {a: b}}}}}\n")
    Path("lab.yaml").write_text("""
name: matrix
managers: 1
steps:
  - deploy: {files: compose.yaml, name: shop}
  - {on: manager-1, run: docker service inspect shop_web, expect: {stdout: {contains: DriverOpts}}}
""")
    output = sh("lab run lab.yaml --engine-version 26,28 --junit report.xml", fails=True)
    assert 'a swarm ignores "networks.driver_opts" before Docker 27' in output
    assert [line.split(":")[0] for line in output.splitlines()[-2:]] == [
        'Lab "matrix" FAILED with Docker 26',
        'Lab "matrix" passed with Docker 28',
    ]
    assert Path("report.xml").read_text().count('<testsuite name="matrix (Docker 2') == 2


def test_a_command_runs_once_for_each_engine() -> None:
    Path("lab.yaml").write_text("{name: engines, managers: 1}")
    output = sh("lab run --engine-version 26,28 -- sh -c 'docker version --format {{.Server.Version}} | grep ^28 || exit 9'", status=9)
    assert [line.split(":")[0] for line in output.splitlines()[-2:]] == [
        'Lab "engines" FAILED with Docker 26',
        'Lab "engines" passed with Docker 28',
    ]


def test_an_upgrade_fails_if_too_many_requests_do() -> None:
    Path("lab.yaml").write_text("""
name: alone
managers: 1
steps:
  - {on: manager-1, run: docker service create --quiet --publish 8080:80 whoami}
  - upgrade: {to: 28, maxFailures: 0}
""")
    assert "at most 0 failed requests" in sh("lab run lab.yaml", fails=True)
