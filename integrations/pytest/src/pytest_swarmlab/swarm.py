"""A swarm under test, and its machines."""

import json
import math
import re
import shlex
import subprocess
import tempfile
import time
import uuid
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import AbstractContextManager, contextmanager, suppress
from pathlib import Path
from typing import TYPE_CHECKING, TypeVar

from . import client_config, environment
from .commands import CommandFailed, run
from .folders import Folder
from .machine import Machine
from .shell import TIMEOUT
from .startup import Origin, Startup
from .task import Task
from .watch import Watch
from .writes import Read, Write, Writes

if TYPE_CHECKING:
    import docker

Result = TypeVar("Result")
Machines = str | Machine | Iterable[str | Machine]

FRESH = "pytest-fresh"
"""The checkpoint of a swarm that no test has used."""
STARTUP_TIMEOUT = 4 * 3600.0
"""Seconds for the set-up or the steps, each of which has its own limit in `lab`."""
MANAGER_TIMEOUT = 20.0
"""Seconds until the next manager is asked."""

# A failure points at the line of the test.
__tracebackhide__ = True


class Swarm:
    """A lab that is up."""

    def __init__(self, file: Path, instance: str) -> None:
        """An empty `instance` stands for the user's own store."""
        self.file = file
        self.instance = instance
        self._instance_options = ["--instance", instance] if instance else []
        #: None until the lab is up.
        self.origin: Origin | None = None
        #: The default for commands and watches, from the lab file.
        self.strict = True
        self._folder = Folder()
        self.ssh_options: list[str] = []
        self._addresses: dict[str, str] = {}
        #: All machines, in the order in which they are likely to answer as a manager.
        self._candidates: list[str] = []
        self.can_reset = False
        #: The number of times that a machine has lost its power.
        self.power_failures = 0

    # MARK: the lab

    def lab(self, verb: str, *arguments: str) -> str:
        """Runs a command of `lab` on this swarm."""
        return run(*self.command(verb, *arguments))

    def command(self, verb: str, *arguments: str) -> list[str]:
        """Returns a command line of `lab` for this swarm."""
        return ["lab", verb, *self._instance_options, str(self.file), *arguments]

    def create(self, with_checkpoint: bool, startup: Startup) -> None:
        """Brings the lab up."""
        description = json.loads(run("lab", "validate", "--file-only", "--format=json", str(self.file)))
        self.strict = description["strict"]
        # A rewind of light machines would end what the set-up and the steps have started.
        with_checkpoint = with_checkpoint and description["savesMemory"]
        options = [*startup.options, "--format=json"]
        if startup.ignores_cache:
            options.append("--fresh")
        if with_checkpoint and not startup.runs_steps:
            options.append(f"--checkpoint={FRESH}")
        result = json.loads(run(*self.command("up", *options), timeout=STARTUP_TIMEOUT, progress=startup.progress))
        self.origin = Origin(result["origin"], result["age"], result["setupSteps"])
        self.can_reset = with_checkpoint
        if startup.runs_steps:
            self._run_steps(startup)
        # `lab` has added its context to the user's configuration, which tests do not see.
        if isolated := environment.applied_value("DOCKER_CONFIG"):
            context = ".".join(filter(None, [f"lab-{description['name']}", self.instance]))
            client_config.link_context(environment.of_user(), Path(isolated), context)
        self._refresh()

    def _run_steps(self, startup: Startup) -> None:
        run(*self.command("run", *startup.options), timeout=STARTUP_TIMEOUT)
        if self.can_reset:
            try:
                self.lab("checkpoint", "--when-idle", FRESH)
            except CommandFailed:
                self.can_reset = False  # a step has left a machine paused or suspended

    def reset(self) -> None:
        """Returns to the state after `create`."""
        self.rewind(FRESH)

    def remove(self) -> None:
        self.disconnect(*self._addresses)
        self.lab("down")
        self._folder.cleanup()

    def close(self) -> None:
        """Releases the connections and temporary files, and leaves the lab up."""
        self.disconnect(*self._addresses)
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

    @property
    def environment_changes(self) -> environment.Changes:
        """The variables with which `docker` and `lab` on this computer reach this swarm, and no other."""
        changes: environment.Changes = json.loads(self.lab("env", "--for-tests"))
        return changes

    def load(self, image: str) -> None:
        """Makes an image of the local Docker or Podman available to the machines of this swarm."""
        run("lab", "load", *self._instance_options, f"--lab={self.file}", image)

    def deploy(
        self, file: str | Path, *overrides: str | Path, name: str | None = None, env: Mapping[str, str] | None = None, timeout: float = 300
    ) -> None:
        """Deploys a Compose file as `lab try` does, and waits until every service runs. A second call updates the services."""
        options = [f"--compose-file={path}" for path in (file, *overrides)] + ([f"--name={name}"] if name else [])
        command = self.command("deploy", f"--timeout={_duration(timeout)}", *options)
        run(*command, timeout=timeout + 900, variables=env)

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

    def _ask_manager(self, command: str, timeout: float = MANAGER_TIMEOUT) -> tuple[Machine, str] | None:
        """Runs a command on one machine after the other until it succeeds, and returns its standard output."""
        for name in self._candidates:
            with suppress(CommandFailed):
                output = self[name].succeed(command, min(timeout, MANAGER_TIMEOUT), strict=True)
                self._candidates = [name, *(other for other in self._candidates if other != name)]
                return self[name], output
        return None

    def _nodes(self, column: str, value: str, timeout: float = MANAGER_TIMEOUT) -> list[str]:
        """The host names of the nodes with this value in `docker node ls`. Empty if no manager answers."""
        answer = self._ask_manager(f"docker node ls --format '{{{{.Hostname}}}} {{{{.{column}}}}}'", timeout)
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
                raise CommandFailed(f"{reason} after {timeout:g} s")
            time.sleep(0.25)
        return result

    def wait_for_node(self, name: str, state: str = "ready", timeout: float = TIMEOUT) -> None:
        """Waits until the swarm reports a node as `ready` or `down`."""
        self.wait_until(lambda: name in self._nodes("Status", state, max(timeout / 2, 3)), timeout, f"{name} is not {state}")

    def wait_for_service(self, name: str, replicas: int | None = None, timeout: float = TIMEOUT) -> None:
        """Waits until a service runs steadily, with this number of tasks or with all. Fails if its update is paused or rolled back."""
        options = [f"--timeout={_duration(timeout)}"] + ([] if replicas is None else [f"--replicas={replicas}"])
        run(*self.command("wait", *options, name), timeout=timeout + 900)

    def wait_for_log(self, service: str, pattern: str, timeout: float = TIMEOUT) -> str:
        """Waits for a line in `logs` in which a regular expression finds something, and returns that line."""

        def find() -> list[str]:
            return [line for line in self._log_lines(service) or [] if re.search(pattern, line)]

        return self.wait_until(find, timeout, f"{service} has printed no line with {pattern!r}")[0]

    # MARK: services

    def logs(self, service: str) -> str:
        """The output of a service's tasks, without those that an update has replaced."""
        lines = self._log_lines(service)
        if lines is None:
            raise CommandFailed(f"no manager knows a service {service}")
        return "".join(f"{line}\n" for line in lines)

    def _log_lines(self, service: str) -> list[str] | None:
        answer = self._ask_manager(f"docker service ps --no-trunc --format '{{{{.ID}}}} {{{{.CurrentState}}}}' -- {shlex.quote(service)}")
        if not answer:
            return None
        kept = {row[0] for row in map(str.split, answer[1].splitlines()) if row[1] != "Shutdown"}
        # Docker waits for nodes that are down, and then fails.
        text = answer[0].execute(f"timeout 10 docker service logs --no-trunc -- {shlex.quote(service)} 2>&1")[1]
        return [line for task, line in re.findall(r"^\S+\.(\w+)@\S+ +\| (.*)$", text, re.MULTILINE) if task in kept]

    def tasks(self, service: str) -> list[Task]:
        """The running tasks of a service, ordered by name. Waits until there is one."""
        columns = "{{.Name}} {{.Node}} {{.ID}} {{.CurrentState}}"
        listing = shlex.join(["docker", "service", "ps", "--filter", "desired-state=running", "--format", columns, "--", service])

        def find() -> list[Task]:
            answer = self._ask_manager(listing)
            rows = sorted(row for row in map(str.split, answer[1].splitlines()) if row[3:4] == ["Running"]) if answer else []
            if not answer or not rows:
                return []
            inspection = ["docker", "inspect", "--format", "{{.Status.ContainerStatus.ContainerID}}", *(row[2] for row in rows)]
            containers = answer[0].succeed(shlex.join(inspection), strict=True).split()
            return [Task(row[0], self[row[1]], container, strict=self.strict) for row, container in zip(rows, containers, strict=True)]

        return self.wait_until(find, reason=f"{service} has no running task")

    # MARK: faults

    def watch(self, url: str, every: float = 0.1, *, strict: bool | None = None, host: str | None = None) -> Watch:
        """Records who answers at an address while its block runs. `strict` has no effect, because every watch is strict."""
        return Watch(url, every, host=host)

    def writes(self, write: Write, read: Read, every: float = 0.05, timeout: float = TIMEOUT) -> Writes:
        """Stores numbered values while its block runs, and fails if an acknowledged one is missing afterwards."""
        answer = self._ask_manager("systemd-detect-virt --container || :")
        is_light, earlier = not answer or answer[1].strip() != "none", self.power_failures

        def doubt() -> str | None:
            reason = "light machines keep unsynced data in a power failure: run this test on virtual machines"
            return reason if is_light and self.power_failures > earlier else None

        return Writes(write, read, every, timeout, doubt, environment.changed(self.environment_changes))

    def partition(self, one: Machines, other: Machines, within: float = 600, *, one_way: bool = False) -> AbstractContextManager[None]:
        """Cuts the connections between two groups of machines. With `one_way`, only packets from `one` to `other` are lost."""
        return self._fault("cut", one, within, **{"to" if one_way else "from": _joined(other)})

    def slow(
        self,
        machines: Machines,
        other: Machines = "all",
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

    def block(self, machines: Machines, port: int | str, other: Machines = "all", within: float = 600) -> AbstractContextManager[None]:
        """Loses the packets to a port, such as `2377` or `"4789/udp"`, between machines."""
        return self._fault("block", machines, within, port=str(port), **{"from": _joined(other)})

    def mtu(self, machines: Machines, size: int, other: Machines = "all", within: float = 600) -> AbstractContextManager[None]:
        """Loses the packets between machines that have more than `size` bytes."""
        return self._fault("mtu", machines, within, size=str(size), **{"from": _joined(other)})

    def fill(self, machines: Machines, within: float = 600) -> AbstractContextManager[None]:
        """Fills the disks of machines."""
        return self._fault("fill", machines, within)

    def clock(
        self, machines: Machines, within: float = 600, *, ahead: str | None = None, behind: str | None = None
    ) -> AbstractContextManager[None]:
        """Sets the clocks of machines to a wrong time, such as `ahead="90d"`."""
        return self._fault("clock", machines, within, ahead=ahead, behind=behind)

    def pause(self, machines: Machines, process: str | None = None, within: float = 600) -> AbstractContextManager[None]:
        """Pauses whole machines, or else a process or all processes of a systemd unit."""
        return self._fault("pause", machines, within, process=process)

    def stall(self, machines: Machines, within: float = 600) -> AbstractContextManager[None]:
        """Lets the disks of machines hang."""
        return self._fault("stall", machines, within)

    @contextmanager
    def _fault(self, verb: str, machines: Machines, within: float, **settings: str | None) -> Iterator[None]:
        """Keeps a fault in force while its block runs, which fails if that takes longer than `within` seconds."""
        name = uuid.uuid4().hex
        options = [word for key, value in settings.items() if value is not None for word in (f"--{key}", value)]
        try:
            self.lab("fault", verb, _joined(machines), *options, "--for", f"{max(1, int(within))}s", "--name", name)
            yield
        except BaseException:
            self.lab("heal", "--name", name)
            raise
        try:
            self.lab("heal", "--name", name, "--check")
        except CommandFailed as error:
            raise CommandFailed(f"the fault {verb!r} has not lasted for its whole block: is within={within:g} enough?\n{error}") from None

    # MARK: evidence

    def evidence(self, test: str, seconds: float, artifacts: str | None = None, checkpoint: bool = False) -> Path:
        """Writes logs since `seconds` ago, tasks and a picture of the cluster to a new folder, by default a temporary one."""
        options = [f"--artifacts={artifacts or self._folder.name}", f"--name={test}", f"--since={math.ceil(seconds) + 1}s"]
        if checkpoint:
            options.append("--checkpoint")
        return Path(self.lab("evidence", *options).splitlines()[0])

    def mask(self, captured: Sequence[str], own: Sequence[str] = ()) -> tuple[list[str], list[str]]:
        """Returns texts without the lab's secrets. Those in `own` are not from outside, and keep passwords that are ordinary words."""
        # A lone surrogate, as in an undecodable file name, would be invalid JSON.
        request = json.dumps({"captured": captured, "own": own}, ensure_ascii=False).encode(errors="replace")
        with tempfile.NamedTemporaryFile(suffix=".json") as file:
            file.write(request)
            file.flush()
            answer = json.loads(self.lab("evidence", f"--mask={file.name}"))
        return answer["captured"], answer["own"]

    def report(self) -> str:
        """Nodes, services, and tasks with their errors."""
        try:
            return (self.evidence("report", 0) / "swarm.txt").read_text()
        except CommandFailed as error:
            return str(error)


def _joined(machines: Machines) -> str:
    if isinstance(machines, str | Machine):
        return machines if isinstance(machines, str) else machines.name
    return ",".join(map(_joined, machines))


def _duration(seconds: float) -> str:
    return f"{max(1, round(seconds * 1000))}ms"
