"""Compares what a lesson tells its learner with what the `docker` client says on the machines."""

import re
import subprocess
from collections.abc import Callable

STATE = "docker info --format '{{.Swarm.LocalNodeState}} {{.Swarm.ControlAvailable}}'"


class Witness:
    def __init__(self, *lab: str) -> None:
        """`lab` are the arguments of `lab ssh` before the machine."""
        self.lab = lab

    def ask(self, machine: str, command: str) -> str:
        """Returns the output and the errors of a command."""
        try:
            done = subprocess.run(
                ["lab", "ssh", *self.lab, machine, "--", command], capture_output=True, text=True, timeout=60, check=False
            )
        except subprocess.TimeoutExpired:
            return "no answer"
        return (done.stdout + done.stderr).strip()

    def confirms(self, message: str, machines: list[str]) -> bool | None:
        """Returns None for a message that claims nothing that this class can examine."""

        def anywhere(command: str, text: str) -> bool:
            return any(text in self.ask(machine, command) for machine in machines)

        claims: dict[str, Callable[[re.Match[str]], bool]] = {
            r"(\S+) is off": lambda found: self.ask(found[1], "echo on") != "on",
            r"(\S+) is not part of (a|the) swarm": lambda found: self.ask(found[1], STATE) == "inactive false",
            r"(?:created on )(\S+),|(\S+) (?:has a swarm of its own|is a manager)": lambda found: (
                self.ask(found[1] or found[2], STATE) == "active true"
            ),
            r"(\S+) is (a worker|no longer a manager)": lambda found: self.ask(found[1], STATE).endswith("false"),
            r"no majority": lambda _: anywhere("docker node ls", "does not have a leader"),
            r"no service ([\w-]+)": lambda found: anywhere(f"docker service ps {found[1]}", "no such service"),
            r"The service (\S+) is still there": lambda found: anywhere(f"docker service ps {found[1]}", "DESIRED STATE"),
            r"replicas of (\S+) is (\d+)": lambda found: anywhere(f"docker service ls --filter name={found[1]}", f"/{found[2]} "),
            r"(\S+) has the image (\S+),": lambda found: anywhere(f"docker service ls --filter name={found[1]}", found[2]),
            r"still lists ([\w-]+)": lambda found: anywhere("docker node ls", f" {found[1]} "),
        }
        for pattern, holds in claims.items():
            if found := re.search(pattern, message):
                return holds(found)
        return None
