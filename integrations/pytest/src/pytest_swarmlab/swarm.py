"""A swarm under test, and its machines."""

import json
import math
import re
import shlex
import subprocess
import tempfile
import time
import uuid
from collections.abc import Callable, Iterable, Iterator
from contextlib import AbstractContextManager, contextmanager, suppress
from pathlib import Path
from typing import TYPE_CHECKING, TypeVar

from .commands import CommandFailed, run
from .machine import TIMEOUT, Machine
from .watch import Watch

if TYPE_CHECKING:
    import docker

Result = TypeVar("Result")

FRESH = "pytest-fresh"
"""The checkpoint of a swarm that no test has used."""
MANAGER_TIMEOUT = 20.0
"""Seconds until the next manager is asked."""

# A failure points at the line of the test.
__tracebackhide__ = True


class Swarm:
    """A lab that is up."""

    def __init__(self, file: Path, instance: str) -> None:
        self.file = file
        self.instance = instance
        self._folder = tempfile.TemporaryDirectory(prefix="swarm-")
        self.ssh_options: list[str] = []
        self._addresses: dict[str, str] = {}
        #: All machines, in the order in which they are likely to answer as a manager.
        self._candidates: list[str] = []
        self.can_reset = False

    # MARK: the lab

    def lab(self, verb: str, *arguments: str) -> str:
        """Runs a command of `lab` on this swarm."""
        return run("lab", verb, "--instance", self.instance, str(self.file), *arguments)

    def create(self, with_checkpoint: bool = False) -> None:
        self.lab("up")
        self._refresh()
        if with_checkpoint:
            try:
                self.lab("checkpoint", "--when-idle", FRESH)
            except CommandFailed:
                return  # light machines have no checkpoints
            self.can_reset = True

    def reset(self) -> None:
        """Returns to the state after `create`."""
        self.rewind(FRESH)

    def remove(self) -> None:
        self.disconnect(*self._addresses)
        self.lab("down")
        self._folder.cleanup()

    def _refresh(self) -> None:
        """Reads the addresses of the machines. Each keeps the one with which it was created."""
        machines = json.loads(self.lab("status", "--format", "json"))
        self._addresses = {machine["machine"]: machine["address"] for machine in machines}
        self._candidates = [machine["machine"] for machine in sorted(machines, key=lambda machine: machine["role"] != "manager")]
        configuration = Path(self._folder.name) / "config"
        configuration.write_text(self.lab("ssh-config"))
        # One connection for all commands: a login takes longer than most of them.
        self.ssh_options = ["-F", str(configuration), "-o", "ControlMaster=auto", "-o", "ControlPersist=60"]
        self.ssh_options += ["-o", f"ControlPath={self._folder.name}/%h"]
        # A machine that restarts, or that a test cuts off, does not close its connection.
        self.ssh_options += ["-o", "ServerAliveInterval=5", "-o", "ServerAliveCountMax=6", "-o", "ConnectionAttempts=1"]

    def load(self, image: str) -> None:
        """Makes an image of the local Docker or Podman available to the machines."""
        run("lab", "load", "--instance", self.instance, image)

    def checkpoint(self, name: str) -> None:
        self.lab("checkpoint", name)

    def rewind(self, name: str) -> None:
        self.disconnect(*self._addresses)
        self.lab("rewind", name)

    # MARK: machines

    @property
    def machines(self) -> list[Machine]:
        return [Machine(self, name) for name in self._addresses]

    def __getitem__(self, name: str) -> Machine:
        if name not in self._addresses:
            raise KeyError(f"the lab has no machine {name!r}, only {', '.join(self._addresses)}")
        return Machine(self, name)

    def address(self, name: str) -> str:
        if not self._addresses[name]:
            self._refresh()
        return self._addresses[name]

    def is_connected(self, name: str) -> bool:
        return self._control("check", name)

    def disconnect(self, *names: str) -> None:
        """Closes the connections to machines that forget them, because commands would wait for an answer."""
        for name in names:
            self._control("exit", name)

    def _control(self, request: str, name: str) -> bool:
        """Sends a request to the ssh that holds the connection to a machine."""
        return subprocess.run(["ssh", *self.ssh_options, "-O", request, name], capture_output=True, check=False).returncode == 0

    def _ask_manager(self, command: str) -> tuple[Machine, str] | None:
        """Runs a command on one machine after the other until it succeeds."""
        for name in self._candidates:
            with suppress(CommandFailed):
                output = self[name].succeed(command, MANAGER_TIMEOUT)
                self._candidates = [name, *(other for other in self._candidates if other != name)]
                return self[name], output
        return None

    def _nodes(self, column: str, value: str) -> list[str]:
        """The host names of the nodes with this value in `docker node ls`. Empty if no manager answers."""
        answer = self._ask_manager(f"docker node ls --format '{{{{.Hostname}}}} {{{{.{column}}}}}'")
        rows = [line.partition(" ") for line in answer[1].splitlines()] if answer else []
        return [name for name, _, cell in rows if cell.lower() == value.lower()]

    @property
    def leader(self) -> Machine:
        """The manager that leads. Waits for the end of an election."""
        return self[self.wait_until(lambda: self._nodes("ManagerStatus", "Leader"), reason="the swarm has no leader")[0]]

    @property
    def docker(self) -> "docker.DockerClient":
        """A client of the Docker SDK for Python, connected to a manager that answers."""
        import docker
        import docker.tls

        answer = self._ask_manager("docker node ls --quiet")
        variables = self.lab("env", *(["--on", answer[0].name] if answer else []))
        values = dict(re.findall(r'export (\w+)="(.*)"', variables))
        folder = Path(values["DOCKER_CERT_PATH"])
        tls = docker.tls.TLSConfig(
            client_cert=(str(folder / "cert.pem"), str(folder / "key.pem")), ca_cert=str(folder / "ca.pem"), verify=True
        )
        # An explicit version, because the client would otherwise ask for it before it gets the next setting.
        client = docker.DockerClient(base_url=values["DOCKER_HOST"].replace("tcp:", "https:"), tls=tls, version="1.44")
        # Proxies do not reach the machines, and REQUESTS_CA_BUNDLE would replace their authority.
        client.api.trust_env = False
        return client

    # MARK: waiting

    def wait_until(self, condition: Callable[[], Result], timeout: float = TIMEOUT, reason: str = "the condition is not true") -> Result:
        """Repeats a function until its result is true, and returns that."""
        end = time.monotonic() + timeout
        while not (result := condition()):
            if time.monotonic() > end:
                raise CommandFailed(f"{reason} after {timeout:g} s\n{self.report()}")
            time.sleep(0.25)
        return result

    def wait_for_node(self, name: str, state: str = "ready", timeout: float = TIMEOUT) -> None:
        """Waits until the swarm reports a node as `ready` or `down`."""
        self.wait_until(lambda: name in self._nodes("Status", state), timeout, f"{name} is not {state}")

    def wait_for_service(self, name: str, replicas: int, timeout: float = TIMEOUT) -> None:
        """Waits until a service has this number of running tasks on nodes that are ready."""

        def is_right() -> bool:
            ready = self._nodes("Status", "Ready")
            answer = self._ask_manager(
                f"docker service ps {shlex.quote(name)} --filter desired-state=running --format '{{{{.Node}}}} {{{{.CurrentState}}}}'"
            )
            if not ready or not answer:
                return False
            return sum(1 for line in answer[1].splitlines() if " Running " in line and line.split()[0] in ready) == replicas

        self.wait_until(is_right, timeout, f"{name} does not run {replicas} times")

    # MARK: faults

    def watch(self, url: str, every: float = 0.1) -> Watch:
        """Records who answers at an address while its block runs."""
        return Watch(url, every)

    def partition(
        self, one: str | Iterable[str], other: str | Iterable[str], within: float = 600, *, one_way: bool = False
    ) -> AbstractContextManager[None]:
        """Cuts the connections between two groups of machines. With `one_way`, only packets from `one` to `other` are lost."""
        return self._fault("cut", one, within, **{"to" if one_way else "from": _joined(other)})

    def slow(
        self,
        machines: str | Iterable[str],
        other: str | Iterable[str] = "all",
        within: float = 600,
        *,
        delay: str | None = None,
        jitter: str | None = None,
        loss: str | None = None,
        rate: str | None = None,
        disk: str | None = None,
        one_way: bool = False,
    ) -> AbstractContextManager[None]:
        """Slows down connections between machines (`delay="100ms"`, `loss="5%"`, `rate="1mbit"`), or disks (`disk="1M"`)."""
        ends = {"to" if one_way else "from": _joined(other)}
        return self._fault("slow", machines, within, delay=delay, jitter=jitter, loss=loss, rate=rate, disk=disk, **ends)

    def fill(self, machines: str | Iterable[str], within: float = 600) -> AbstractContextManager[None]:
        """Fills the disks of machines."""
        return self._fault("fill", machines, within)

    def clock(
        self, machines: str | Iterable[str], within: float = 600, *, ahead: str | None = None, behind: str | None = None
    ) -> AbstractContextManager[None]:
        """Sets the clocks of machines to a wrong time, such as `ahead="90d"`."""
        return self._fault("clock", machines, within, ahead=ahead, behind=behind)

    def pause(self, machines: str | Iterable[str], process: str, within: float = 600) -> AbstractContextManager[None]:
        """Pauses a process, or all processes of a systemd unit."""
        return self._fault("pause", machines, within, process=process)

    @contextmanager
    def _fault(self, verb: str, machines: str | Iterable[str], within: float, **settings: str | None) -> Iterator[None]:
        """Keeps a fault in force while its block runs, for at most `within` seconds."""
        name = uuid.uuid4().hex
        options = [word for key, value in settings.items() if value is not None for word in (f"--{key}", value)]
        try:
            self.lab("fault", verb, _joined(machines), *options, "--for", f"{max(1, int(within))}s", "--name", name)
            yield
        finally:
            self.lab("fault", "heal", "--name", name)

    # MARK: evidence

    def evidence(self, test: str, seconds: float, artifacts: str | None = None, checkpoint: bool = False) -> Path:
        """Writes logs since `seconds` ago, tasks and a picture of the cluster to a new folder, by default a temporary one."""
        options = [f"--artifacts={artifacts or self._folder.name}", f"--name={test}", f"--since={math.ceil(seconds) + 1}s"]
        if checkpoint:
            options.append("--checkpoint")
        return Path(self.lab("evidence", *options).splitlines()[0])

    def report(self) -> str:
        """Nodes, services, and tasks with their errors."""
        try:
            return (self.evidence("report", 0) / "swarm.txt").read_text()
        except CommandFailed as error:
            return str(error)


def _joined(machines: str | Iterable[str]) -> str:
    return machines if isinstance(machines, str) else ",".join(machines)
