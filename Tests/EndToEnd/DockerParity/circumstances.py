"""Says in short sentences what is true of a swarm and a step. Entries of intended.toml require them with `when`.

The sentences describe Docker's swarm, so that a defect of swarmd cannot make up its own excuse.
"""

import ipaddress
import json
import re
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass, field, replace
from typing import Any

from steps import NETWORKS, WITH_LOCAL_NETWORK, Step

CREATION = re.compile(r"docker (network|service|secret|config) create|engine/(network|service|secret|config)s/create")
SUBNET = re.compile(r"""(?:--subnet '?|Subnet(?::| =) ")([\d.]+/\d+)""")
CHOSEN_ADDRESS = re.compile(r"\b10\.9\.\d\.[56]0\b")


@dataclass(frozen=True)
class Objects:
    """The objects of a swarm, as the API shows them. The defaults describe a new swarm."""

    services: list[Any] = field(default_factory=list)
    networks: list[Any] = field(default_factory=list)
    secrets: list[Any] = field(default_factory=list)
    configs: list[Any] = field(default_factory=list)
    nodes: list[Any] = field(default_factory=list)
    #: Each container, after the role of its node.
    containers: list[tuple[str, Any]] = field(default_factory=list)
    raft: dict[str, int] = field(default_factory=lambda: {"SnapshotInterval": 10000, "LogEntriesForSlowFollowers": 500})
    tasks: list[Any] = field(default_factory=list)
    #: The ID and the start time of a container, and a network that it was disconnected from.
    departures: frozenset[tuple[str, str, str]] = frozenset()
    #: The ID of a container, and one of its networks that was removed while it was stopped.
    losses: frozenset[tuple[str, str]] = frozenset()
    #: The IDs of the containers that were in a network when their node left the swarm, or had left one before.
    stranded: frozenset[str] = frozenset()
    #: True if the manager may have lost its leadership without a restart.
    had_two_managers: bool = False

    def after(self, former: "Objects") -> "Objects":
        """Returns the objects with their history: departures, losses, and the former value of each Raft setting that is now zero."""
        earlier = {found["Id"]: found["NetworkSettings"]["Networks"] for _, found in former.containers}
        removed = former.names("network") - self.names("network")
        departures, losses, stranded = set(former.departures), set(former.losses), set(former.stranded)
        absent = {node["Description"].get("Hostname") for node in self.nodes if node["Status"]["State"] == "down"}
        for role, found in self.containers:
            networks = found["NetworkSettings"]["Networks"].keys()
            if role in absent and (earlier.get(found["Id"]) or any(found["Id"] == departure[0] for departure in departures)):
                stranded.add(found["Id"])
            departures |= {(found["Id"], found["State"]["StartedAt"], name) for name in earlier.get(found["Id"], {}).keys() - networks}
            losses |= {(found["Id"], name) for name in removed & networks}
        raft = former.raft | {key: value for key, value in self.raft.items() if value}
        return replace(
            self,
            raft=raft,
            departures=frozenset(departures),
            losses=frozenset(losses),
            stranded=frozenset(stranded),
            had_two_managers=former.had_two_managers or sum("ManagerStatus" in node for node in self.nodes) > 1,
        )

    def irreplaceable_tasks(self) -> dict[tuple[str, int], str | None]:
        """Returns the hostname of each running replica with the restart condition `none`, by its service and slot."""
        names = {service["ID"]: service["Spec"]["Name"] for service in self.services}
        hostnames = {node["ID"]: node["Description"].get("Hostname") for node in self.nodes}
        return {
            (names[task["ServiceID"]], task["Slot"]): hostnames.get(task["NodeID"])
            for task in self.tasks
            if task["ServiceID"] in names and task.get("Slot") and task["DesiredState"] == task["Status"]["State"] == "running"
            if task["Spec"].get("RestartPolicy", {}).get("Condition") == "none"
        }

    def repeated_jobs(self) -> set[str]:
        """Returns the names of the jobs with two tasks for the same work, neither of which has failed or was stopped."""
        counts = Counter(
            (job["Spec"]["Name"], task["JobIteration"].get("Index"), work)
            for job, work, task in self._job_tasks()
            if (task["DesiredState"] == "complete" or task["Status"]["State"] == "complete")
            and task["Status"]["State"] not in ("failed", "rejected", "shutdown", "orphaned")
        )
        return {name for (name, _, _), count in counts.items() if count > 1}

    def completed_work(self) -> Counter[str]:
        """Returns the number of slots or nodes in which the latest run of each job is complete. Repeats do not count."""
        done = {
            (job["Spec"]["Name"], work)
            for job, work, task in self._job_tasks()
            if task["Status"]["State"] == "complete"
            and task["JobIteration"].get("Index", 0) == job["JobStatus"]["JobIteration"].get("Index", 0)
        }
        return Counter(name for name, _ in done)

    def _job_tasks(self) -> Iterator[tuple[Any, str, Any]]:
        """Yields each task of a job, after the job and the task's work: its slot, or its node in a global job."""
        jobs = {service["ID"]: service for service in self.services if "JobStatus" in service}
        for task in self.tasks:
            if job := jobs.get(task["ServiceID"]):
                yield job, str(task.get("NodeID" if "GlobalJob" in job["Spec"]["Mode"] else "Slot", 0)), task

    def without(self, containers: set[str]) -> "Objects":
        return replace(self, containers=[(role, found) for role, found in self.containers if owner(found) not in containers])

    def names(self, kind: str) -> set[str]:
        """Returns the names of all objects of a kind, such as `secret`."""
        return {item.get("Spec", item)["Name"] for item in getattr(self, f"{kind}s")}

    def subnets(self) -> Iterator[tuple[str, ipaddress.IPv4Network]]:
        """Yields the subnet of each overlay network, after its name."""
        for network in self.networks:
            for pool in (network["IPAM"]["Config"] or []) if network["Driver"] == "overlay" else []:
                yield network["Name"], ipaddress.IPv4Network(pool["Subnet"], strict=False)


def owner(container: Any) -> str:
    """Returns the name of a task's service, or of a standalone container."""
    return str(container["Config"]["Labels"].get("com.docker.swarm.service.name") or container["Name"].lstrip("/"))


def attachments(spec: Any) -> list[Any]:
    """Returns the networks that apply to a service."""
    return list(spec.get("TaskTemplate", {}).get("Networks") or spec.get("Networks") or [])


def of_objects(objects: Objects, text: str) -> set[str]:
    """Returns the sentences about the objects that a text names. Each begins with the name. Those about missing networks always count."""
    sentences = {*of_networks(objects), *of_containers(objects)}
    sentences |= {f"{service['Spec']['Name']} {rest}" for service in objects.services for rest in of_service(service, objects)}
    sentences |= {f"{key} was last {value}" for key, value in objects.raft.items()}
    words = set(re.findall(r"\w+", text))
    return {sentence for sentence in sentences if sentence.split()[0] in words or sentence.endswith("does not exist")}


def of_networks(objects: Objects) -> Iterator[str]:
    yield from (f"{name} does not exist" for name in set(NETWORKS) - objects.names("network"))
    for network in objects.networks:
        name = network["Name"]
        if network["Scope"] == "swarm":
            yield f"{name} is {'an overlay network' if network['Driver'] == 'overlay' else 'node-local'}"
            yield f"{name} is {'' if network['Attachable'] else 'not '}attachable"


def of_containers(objects: Objects) -> Iterator[str]:
    for role, container in objects.containers:
        name, networks = owner(container), container["NetworkSettings"]["Networks"]
        yield from (f"{name} is in {network}" for network in networks)
        aliases = {alias for endpoint in networks.values() for alias in endpoint.get("Aliases") or []}
        yield from (f"{name} is called {alias}" for alias in {"db", "box"} & {*aliases, container["Config"]["Hostname"]})
        drivers = {found["Driver"] for found in objects.networks if found["Name"] in networks and found["Scope"] == "swarm"}
        if networks.keys() == {"ingress"} or ("ingress" in networks and drivers != {"overlay"}):
            yield f"{name} has only ingress, or a node-local network beside it"
        if internal := {found["Name"] for found in objects.networks if found["Internal"]} & networks.keys():
            yield f"{name} has {'only internal' if internal == networks.keys() else 'internal and other'} networks"
        if name in objects.names("service"):
            continue
        yield f"{name} exists on the {role}"
        if not networks:
            yield f"{name} has no network"
        yield from (f"{name} is not in {network}" for network in NETWORKS if network not in networks)
        departures = [(start, network) for identifier, start, network in objects.departures if identifier == container["Id"]]
        if any(start == container["State"]["StartedAt"] for start, _ in departures):
            yield f"{name} has left a network since its start"
        first = container["HostConfig"]["NetworkMode"]
        if any(network == first for _, network in departures):
            yield f"{name} has left its first network"
        for lost in (network for identifier, network in objects.losses if identifier == container["Id"]):
            yield f"{name} has lost {lost}"
            if lost == first:
                yield f"{name} has lost its first network"
        if container["Id"] in objects.stranded:
            yield f"{name} had been in a network when its node left the swarm"
        if not container["State"]["Running"]:
            yield f"{name} is stopped"
            yield from (f"{network} has a stopped container on the {role}" for network in networks)


def of_service(service: Any, objects: Objects) -> Iterator[str]:
    """Yields sentences without their subject."""
    spec = service["Spec"]
    networks = {network["Id"]: network["Name"] for network in objects.networks}
    yield from (f"has the mode {mode}" for mode in spec["Mode"])
    yield f"has the endpoint mode {spec.get('EndpointSpec', {}).get('Mode', 'unset')}"
    yield f"is called {spec['Name']}"
    if len(objects.nodes) == 1:
        yield "is in a swarm of one node"
    for place in attachments(spec):
        yield from (f"is called {alias}" for alias in place.get("Aliases", []))
    counts = Counter(networks.get(place["Target"]) for place in attachments(spec))
    yield from (f"names {network} twice" for network, count in counts.items() if count > 1)
    reserved = spec["TaskTemplate"].get("Resources", {}).get("Reservations", {})
    offers = [node["Description"]["Resources"] for node in objects.nodes]
    if reserved.get("GenericResources") or any(
        reserved.get(key, 0) > offer[key] for offer in offers for key in ("NanoCPUs", "MemoryBytes")
    ):
        yield "reserves more than a node has"
    if objects.had_two_managers:
        yield "is in a swarm that has had two managers"
    yield from of_previous_spec(service, objects)


def of_previous_spec(service: Any, objects: Objects) -> Iterator[str]:
    """Yields what stands in the way of a rollback."""
    previous = service.get("PreviousSpec", {})
    container = previous.get("TaskTemplate", {}).get("ContainerSpec", {})
    for kind, present in (("Secret", objects.secrets), ("Config", objects.configs)):
        known = {item["ID"] for item in present}
        if gone := [use[f"{kind}Name"] for use in container.get(f"{kind}s", []) if use[f"{kind}ID"] not in known]:
            yield f"had the removed {kind.lower()} {', '.join(gone)}"
    if {place["Target"] for place in attachments(previous)} - {network["Id"] for network in objects.networks}:
        yield "had a removed network"
    for other in objects.services:
        if other["ID"] != service["ID"]:
            for number, _ in ports(previous.get("EndpointSpec", {})) & ports(other["Endpoint"]):
                yield f"had the port {number}, which {other['Spec']['Name']} has"


def ports(endpoint: Any) -> set[tuple[int, str]]:
    return {(port["PublishedPort"], port.get("Protocol", "tcp")) for port in endpoint.get("Ports", []) if port.get("PublishedPort")}


def of_step(step: Step, before: Objects) -> set[str]:
    """Returns the sentences about a step and the objects that it finds."""
    line = step.line.removeprefix(WITH_LOCAL_NETWORK)
    found = {f"runs on the {step.role}", *(f"names {name}" for name in Step("", line).names), *of_addresses(step, before)}
    if filters := re.search(r"'filters=(\{.*?})'", line):
        found |= {
            f"asks for the missing service {name}" for name in set(json.loads(filters[1]).get("service", [])) - before.names("service")
        }
    if len(re.findall("--subnet", line)) > 1:
        found.add("asks for several subnets")
    found |= {f"asks for a subnet that overlaps {name}" for name in overlapped(line, before)}
    found |= {"names a network without a name" for option in step.options if option.endswith('Networks[0].Target = ""')}
    return {f"the step {rest}" for rest in found}


def of_addresses(step: Step, before: Objects) -> Iterator[str]:
    """Yields what is wrong with the addresses that a step chooses, or that its container has chosen earlier."""
    wanted = {(network, address) for network in step.names for address in CHOSEN_ADDRESS.findall(step.line)}
    holders = {}
    for role, container in before.containers:
        for network, endpoint in container["NetworkSettings"]["Networks"].items():
            if role != step.role or owner(container) not in step.names:
                holders[network, endpoint["IPAddress"]] = owner(container)
                holders[network, (endpoint.get("IPAMConfig") or {}).get("IPv4Address")] = owner(container)
            elif address := (endpoint.get("IPAMConfig") or {}).get("IPv4Address"):
                wanted.add((network, address))
    subnets = dict(before.subnets())
    for network, address in wanted:
        if (network, address) in holders:
            yield f"asks for {address}, which is taken in {network}"
        if network in subnets and ipaddress.IPv4Address(address) not in subnets[network]:
            yield f"asks for {address}, which is outside {network}"


def overlapped(text: str, objects: Objects) -> set[str]:
    """Returns the networks that overlap a subnet in the text of a step."""
    wanted = [ipaddress.IPv4Network(subnet, strict=False) for subnet in SUBNET.findall(text)]
    return {name for name, subnet in objects.subnets() if any(map(subnet.overlaps, wanted))}


def with_one_mistake(step: Step, before: Objects) -> Step:
    """Returns a step without its other options if it has a taken name, an overlapping subnet or, in the API, a missing network.

    Those options can be mistakes, too. Each swarm may then name another one, and no list could tell all such answers from defects.
    """
    if creation := CREATION.search(step.line.removeprefix(WITH_LOCAL_NETWORK)):
        kind = creation[1] or creation[2]
        if Step("", step.command, (), step.arguments).names & before.names(kind):
            return replace(step, options=())
        if overlapping := [option for option in step.options if overlapped(option, before)]:
            return replace(step, options=(overlapping[0],))
    for option in step.options if "engine/services/" in step.line else ():
        targets = re.findall(r'Networks\[0](?:\.Target =| //= \{Target:) "(\w*)"', option)
        if targets and targets[-1] not in before.names("network"):
            return replace(step, options=(option,))
    return step
