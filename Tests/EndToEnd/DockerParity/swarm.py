"""A swarm of a manager and a worker, in the test environment of scripts/environments/nodes-bed."""

import http.client
import json
import os
import shlex
import socket
import ssl
import subprocess
from contextlib import closing
from dataclasses import dataclass
from http import HTTPStatus
from pathlib import Path
from typing import Any

ROLES = ("manager", "worker")
#: The file on the worker with the arguments of `docker swarm join`.
INVITATION = "/root/invitation"

RESET = """
# An engine can be down after a sequence, and systemd refuses more than three starts a minute.
revive() { systemctl reset-failed; systemctl start docker; }
revive
docker swarm leave --force; docker ps -aq | xargs -r docker rm -f
docker network ls -q --filter type=custom | xargs -r docker network rm; docker volume prune -af
# Swarm mode can leave a network behind that only a restart removes.
docker network ls -q --filter type=custom | grep -q . && systemctl restart docker
revive
# It can also leave a tunnel behind, and then fails in each later network with the same number.
for namespace in /run/docker/netns/[0-9]*-*; do umount "$namespace" && rm "$namespace"; done
ip -o link | grep -o 'vx-[-0-9a-z]*' | xargs -rn 1 ip link delete
iptables -F DOCKER-USER; true
"""
AWAIT_NETWORKS = "until docker network inspect docker_gwbridge; do sleep 0.2; done"


class UnavailableError(Exception):
    """A node does not answer, or an object has just disappeared."""

    def __init__(self, swarm: "Swarm", reason: str) -> None:
        super().__init__(reason)
        self.swarm = swarm


class StoppedError(UnavailableError):
    """A node's engine does not run."""


@dataclass(frozen=True)
class Result:
    status: int
    output: str


class Swarm:
    """Two light machines, whose host names are their roles."""

    #: The factor by which waits are longer than on light machines.
    slowness = 1

    def __init__(self, first: int, *, uses_engine: bool) -> None:
        self.machines = {role: f"node-{first + index}" for index, role in enumerate(ROLES)}
        self.addresses = {role: f"10.77.0.{10 + first + index}" for index, role in enumerate(ROLES)}
        self.uses_engine = uses_engine
        #: The name of each network that was observed, by its ID. Containers still name those that were removed.
        self.network_names: dict[str, str] = {}
        self._create(uses_engine)
        for role in ROLES:
            self.require(role, f"echo 127.0.1.1 {role} >>/etc/hosts && hostname {role} && docker pull -q busybox")

    def _create(self, uses_engine: bool) -> None:
        command = ["renew", *(["--engine"] if uses_engine else []), *self.machines.values()]
        subprocess.run(command, check=True)

    def _command(self, role: str, words: list[str]) -> list[str]:
        """Returns the command line that runs a program as root of a machine."""
        return ["on", self.machines[role], *words]

    def _connection(self, role: str) -> http.client.HTTPConnection:
        connection = http.client.HTTPConnection("engine")
        connection.sock = socket.socket(socket.AF_UNIX)
        connection.sock.settimeout(30)
        connection.sock.connect(str(self.root(role) / "run/docker.sock"))
        return connection

    def root(self, role: str) -> Path:
        return Path(os.environ["NODES"], self.machines[role])

    def run(self, role: str, line: str) -> Result:
        """Runs a shell command, and returns its output and errors together."""
        command = self._command(role, ["timeout", str(60 * self.slowness), "sh", "-c", line])
        done = subprocess.run(command, check=False, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        return Result(done.returncode, done.stdout.decode(errors="replace"))

    def require(self, role: str, line: str) -> str:
        result = self.run(role, line)
        if result.status != 0:
            raise SystemExit(f"differences: {line} failed on {self.machines[role]}: {result.output}")
        return result.output

    def get(self, role: str, path: str) -> Any:
        """Returns a response of the Engine API. Lines of JSON, as events have, become a list."""
        try:
            with closing(self._connection(role)) as connection:
                connection.request("GET", path)
                response = connection.getresponse()
                body = response.read()
        except (ConnectionRefusedError, FileNotFoundError) as error:
            raise StoppedError(self, f"{role}: GET {path}: {error}") from error
        except (OSError, http.client.HTTPException) as error:
            raise UnavailableError(self, f"{role}: GET {path}: {error}") from error
        if response.status == HTTPStatus.SERVICE_UNAVAILABLE and b"Engine on this node does not respond" in body:
            raise StoppedError(self, f"{role}: GET {path}: swarmd has no engine")
        if response.status != HTTPStatus.OK:
            raise UnavailableError(self, f"{role}: GET {path}: {body.decode().strip()}")
        return [json.loads(line) for line in body.splitlines()] if path.startswith("/events") else json.loads(body)

    def reset(self) -> None:
        """Removes everything, and forms a new swarm."""
        self._form()
        # On a busy host, a node of Swarm mode can join without its networks, and stays so until its engine restarts.
        if self.uses_engine and any(self.run(role, AWAIT_NETWORKS).status != 0 for role in ROLES):
            for role in ROLES:
                self.run(role, "docker swarm leave --force; systemctl restart docker")
            self._form()

    def _form(self) -> None:
        for role in reversed(ROLES):
            self.require(role, RESET)
        self.require("manager", f"docker swarm init --advertise-addr {self.addresses['manager']}")
        token = self.require("manager", "docker swarm join-token -q worker").strip()
        self.require("worker", f"echo --token {token} {self.addresses['manager']}:2377 >{INVITATION}")
        self.require("worker", f"docker swarm join $(cat {INVITATION})")


class VirtualSwarm(Swarm):
    """Two virtual machines. Only on these, Docker's Swarm mode has published ports and virtual addresses."""

    slowness = 5

    def _create(self, uses_engine: bool) -> None:
        orchestrator = "engine" if uses_engine else "swarmd"
        for role in ROLES:
            command = ["machine", "create", "--orchestrator", orchestrator, "--ip", self.addresses[role], self.machines[role]]
            subprocess.run(command, check=True, env=os.environ | {"MACHINE_LIGHT": "0"}, stdout=subprocess.DEVNULL)

    def _folder(self, role: str) -> Path:
        return Path(os.environ["MACHINE_STORAGE_PATH"], "machines", self.machines[role])

    def _command(self, role: str, words: list[str]) -> list[str]:
        folder = self._folder(role)
        settings = ["StrictHostKeyChecking=no", "UserKnownHostsFile=/dev/null", "LogLevel=quiet", f"IdentityFile={folder}/id_rsa"]
        settings += ["ControlMaster=auto", "ControlPersist=600", f"ControlPath={folder}/differences"]
        return ["ssh", "-F", "none", *(f"-o{setting}" for setting in settings), f"docker@{self.addresses[role]}", "sudo", shlex.join(words)]

    def _connection(self, role: str) -> http.client.HTTPConnection:
        folder = self._folder(role)
        context = ssl.create_default_context(cafile=folder / "ca.pem")
        context.load_cert_chain(folder / "cert.pem", folder / "key.pem")
        return http.client.HTTPSConnection(self.addresses[role], 2376, timeout=120, context=context)
