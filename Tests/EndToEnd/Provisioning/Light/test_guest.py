"""What stacks and Docker's manual expect of a server."""

from pathlib import Path

from harness import eventually, on, sh

#: The paths of the host that well-known Compose files mount, without those that the user has to create.
MOUNTS = {
    "deviantony/docker-elk: extensions/filebeat/filebeat-compose.yml": "/var/lib/docker/containers /var/run/docker.sock",
    "deviantony/docker-elk: extensions/metricbeat/metricbeat-compose.yml": "/ /sys/fs/cgroup /proc /var/run/docker.sock",
    "docker/awesome-compose: traefik-golang/compose.yaml": "/var/run/docker.sock",
    "docker/awesome-compose: wireguard/compose.yaml": "/usr/src /lib/modules",
    "ethibox/awesome-stacks: stacks/changedetection.yml": "/dev/shm",
    "ethibox/awesome-stacks: stacks/coolify.yml": "/root/.ssh",
    "ethibox/awesome-stacks: stacks/socket-proxy.yml": "/dev/null /var/run/docker.sock",
    "ethibox/awesome-stacks: stacks/traefik.yml": "/var/log /var/run/docker.sock",
    "Haxxnet/Compose-Examples: examples/crowdsec/docker-compose.yml": "/var/log/auth.log /var/log/syslog",
    "Haxxnet/Compose-Examples: examples/grafana-monitoring/docker-compose.yml": "/var/run/utmp",
    "Haxxnet/Compose-Examples: examples/vaultwarden/docker-compose.yml": "/etc/timezone /etc/localtime",
    "portainer/templates: stacks/datadog-agent/docker-stack.yml": "/var/run/docker.sock /proc /sys/fs/cgroup",
    "portainer/templates: stacks/portainer-agent/docker-stack.yml": "/var/run/docker.sock /var/lib/docker/volumes",
    "portainer/templates: swarm/monitoring/docker-compose.yml": "/ /var/run /sys /var/lib/docker /dev/disk /proc",
    "stefanprodan/dockprom: docker-compose.yml": "/proc /sys / /dev/kmsg /var/run /var/lib/docker",
    "stefanprodan/swarmprom: docker-compose.yml": "/var/run/docker.sock / /var/run /sys /var/lib/docker /proc /etc/hostname",
    "swarmpit/swarmpit: docker-compose.yml": "/var/run/docker.sock",
    "swarmstack/swarmstack: docker-compose.yml": "/ /var/run /sys /var/lib/docker /dev/disk /var/lib/docker/volumes",
    "vegasbrianc/prometheus: docker-stack.yml": "/proc /sys / /var/run /var/lib/docker",
    "zabbix/zabbix-docker: compose_zabbix_components.yaml": "/etc/localtime",
}


def test_a_service_starts_with_the_mounts_of_well_known_stacks() -> None:
    paths = sorted({path for paths in MOUNTS.values() for path in paths.split()})
    mounts = " ".join(f"--mount type=bind,source={path},target=/host/{number},readonly" for number, path in enumerate(paths))
    sh("machine create n1")
    assert on("n1", f"for path in {' '.join(paths)}; do sudo test -e $path || echo $path; done") == ""
    on("n1", f"docker swarm init; timeout 120 docker service create --quiet {mounts} busybox sleep 1000")


def test_logins_have_their_limits_and_the_time_zone_has_its_file() -> None:
    sh("machine create n1")
    on("n1", "echo 'docker soft nofile 777' | sudo tee -a /etc/security/limits.conf; timedatectl set-timezone Europe/Paris")
    assert on("n1", "ulimit -n; cat /etc/timezone") == "777\nEurope/Paris"


def test_the_engine_starts_with_the_unit_and_the_data_root_of_dockers_manual() -> None:
    Path("override.conf").write_text(
        "[Service]\nExecStart=\nExecStart=/usr/bin/dockerd -H fd:// --containerd=/run/containerd/containerd.sock\n"
    )
    sh("machine create --provision-file override.conf:/etc/systemd/system/docker.service.d/ n1")
    on("n1", "docker swarm init; docker service create --quiet --name web whoami; docker run --rm -v kept:/v busybox touch /v/file")
    on(
        "n1",
        """sudo systemctl stop docker docker.socket
        sudo mkdir /data
        sudo cp -a /var/lib/docker /data/docker
        jq '."data-root" = "/data/docker"' /etc/docker/daemon.json >new
        sudo cp new /etc/docker/daemon.json
        sudo systemctl start docker""",
    )
    for _ in range(2):
        assert on("n1", "docker info --format '{{.DockerRootDir}}'; docker run --rm -v kept:/v busybox ls /v") == "/data/docker\nfile"
        eventually(lambda: on("n1", "docker service ls --format '{{.Replicas}}' || :") == "1/1", 120)
        sh("machine restart n1")


def test_machines_with_one_name_have_control_groups_of_their_own() -> None:
    other = "MACHINE_STORAGE_PATH=$MACHINE_STORAGE_PATH/instances/other machine"
    sh(f"machine create twin; {other} create twin")
    try:
        on("twin", "sudo systemd-run --quiet --unit=mine sleep 999")
        find = "ssh twin find /sys/fs/cgroup -name mine.service"
        assert sh(f"machine {find}") != ""
        assert sh(f"{other} {find}") == ""
    finally:
        sh(f"{other} rm -y twin")


def test_the_guest_has_the_bindings_that_ansibles_apt_module_imports() -> None:
    sh("machine create n1")
    assert on("n1", "python3 -c 'import apt, apt.debfile, apt_pkg; print(apt.Cache()[\"git\"].is_installed)'") == "True"
