"""A manager and a worker in the test environment of scripts/nodes-bed."""

import http.client
import json
import os
import socket
import subprocess
from dataclasses import dataclass
from pathlib import Path
from typing import Any

ROLES = ("manager", "worker")

RESET = """
docker swarm leave --force; docker ps -aq | xargs -r docker rm -f
docker network ls -q --filter type=custom | xargs -r docker network rm; docker volume prune -af
iptables -F DOCKER-USER; true
"""


class UnavailableError(Exception):
    """A node does not answer, or an object has just disappeared."""


@dataclass(frozen=True)
class Result:
    status: int
    output: str


class Swarm:
    """Two machines, whose host names are their roles."""

    def __init__(self, first: int, *, uses_engine: bool) -> None:
        self.machines = {role: f"node-{first + index}" for index, role in enumerate(ROLES)}
        self.addresses = {role: f"10.77.0.{10 + first + index}" for index, role in enumerate(ROLES)}
        subprocess.run(["renew", *(["--engine"] if uses_engine else []), *self.machines.values()], check=True)
        for role in ROLES:
            self.require(role, f"hostname {role} && docker pull -q busybox")

    def root(self, role: str) -> Path:
        return Path(os.environ["NODES"], self.machines[role])

    def run(self, role: str, line: str) -> Result:
        """Runs a shell command, and returns its output and errors together."""
        command = ["on", self.machines[role], "timeout", "60", "sh", "-c", line]
        done = subprocess.run(command, check=False, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        return Result(done.returncode, done.stdout.decode(errors="replace"))

    def require(self, role: str, line: str) -> str:
        result = self.run(role, line)
        if result.status != 0:
            raise SystemExit(f"differences: {line} failed on {self.machines[role]}: {result.output}")
        return result.output

    def get(self, role: str, path: str) -> Any:
        """Returns a response of the Engine API. Lines of JSON, as events have, become a list."""
        connection = http.client.HTTPConnection("engine")
        try:
            connection.sock = socket.socket(socket.AF_UNIX)
            connection.sock.settimeout(30)
            connection.sock.connect(str(self.root(role) / "run/docker.sock"))
            connection.request("GET", path)
            response = connection.getresponse()
            body = response.read()
        except (OSError, http.client.HTTPException) as error:
            raise UnavailableError(f"{role}: GET {path}: {error}") from error
        finally:
            connection.close()
        if response.status != 200:
            raise UnavailableError(f"{role}: GET {path}: {body.decode().strip()}")
        return [json.loads(line) for line in body.splitlines()] if path.startswith("/events") else json.loads(body)

    def reset(self) -> None:
        """Removes everything, and forms a new swarm."""
        for role in reversed(ROLES):
            self.require(role, RESET)
        self.require("manager", f"docker swarm init --advertise-addr {self.addresses['manager']}")
        token = self.require("manager", "docker swarm join-token -q worker").strip()
        self.require("worker", f"docker swarm join --token {token} {self.addresses['manager']}:2377")
