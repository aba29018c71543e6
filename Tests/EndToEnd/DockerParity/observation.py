"""Describes what a user can see of a swarm, in a form that is the same for two swarms that behave alike."""

import ipaddress
import json
import math
import re
import time
from collections import Counter, defaultdict
from collections.abc import Container, Iterable, Iterator
from datetime import datetime
from typing import Any
from urllib.parse import quote

from circumstances import Objects, owner
from membership import Membership
from probes import Inside, accepts
from swarm import ROLES, Swarm, UnavailableError, VirtualSwarm

# The values at each path, such as `service s1 Spec.Mode.Replicated.Replicas`. The tasks of a service share their paths.
Facts = dict[str, set[str]]

TIMES = {"CreatedAt", "UpdatedAt", "Created", "StartedAt", "CompletedAt", "LastExecution", "Timestamp"}
SETTLED = {"pending", "running", "complete", "shutdown", "failed", "rejected", "orphaned"}
ANONYMOUS = [
    (re.compile(r"\b[0-9a-f]{64}\b|\b[0-9a-f]{12}\b|\b0x[0-9a-f]+\b"), "<hex>"),
    (re.compile(r"\b[0-9a-z]{25}\b"), "<id>"),
    (re.compile(r"\bnode-\d\b"), "<machine>"),
    (re.compile(r"SWMKEY-1-\S{43}"), "<key>"),
    # The error names the user with the lowest ID.
    (re.compile(r"(?<=in use by service )<\w+>"), "<service>"),
    # The free port that the swarm chooses.
    (re.compile(r"\b300\d\d\b"), "<port>"),
    # Each engine goes round its pools for local networks.
    (re.compile(r"\b(?:172|192\.168)(?:\.\d+){2,3}(?:/\d+)?"), "<address>"),
    # Steps choose addresses that end in 50 or 60, and the DNS server 10.77.0.1. The swarm chooses all others.
    (re.compile(r"\b10\.\d+\.\d+\.\d+\b(?<!\.50)(?<!\.60)(?<!10\.77\.0\.1)"), "<address>"),
]
# Docker lists the users of a secret or config in the order of their IDs.
USERS = re.compile(r"(?<=in use by the following services: )[\w, ]+")


class RefusalError(UnavailableError):
    """The manager is locked, or has lost its quorum."""

    def __init__(self, swarm: Swarm, reason: str, membership: Membership) -> None:
        super().__init__(swarm, reason)
        self.facts: Facts = membership.facts | {"swarm refuses": {reason}}


class Observation:
    """Reads a swarm's objects and containers. Raises `UnavailableError` if they change meanwhile."""

    def __init__(self, swarm: Swarm, since: float) -> None:
        self.facts: Facts = defaultdict(set)
        #: Sentences about the facts at a path that depend on the choice of nodes. They are not compared.
        self.remarks: Facts = defaultdict(set)
        self._swarm = swarm
        self._membership = Membership.of(swarm)
        self.facts |= self._membership.facts
        try:
            self._services = swarm.get("manager", "/services?status=true")
        except UnavailableError as error:
            if reason := self._membership.lasting_refusal(str(error)):
                raise RefusalError(swarm, reason, self._membership) from error
            raise
        self._tasks = [task for task in swarm.get("manager", "/tasks") if task.get("ServiceID")]
        self._networks = swarm.get("manager", "/networks")
        self._ingress = [swarm.get("manager", f"/networks/{network['Id']}") for network in self._networks if network["Ingress"]]
        others = {kind: swarm.get("manager", f"/{kind}s") for kind in ("node", "secret", "config")}
        self._names = {network["Id"]: network["Name"] for network in self._networks}
        for item in self._services + others["secret"] + others["config"]:
            self._names[item["ID"]] = item["Spec"]["Name"]
        self._names |= {node["ID"]: "node" for node in others["node"]}
        self._containers = [
            (role, swarm.get(role, f"/containers/{listed['Id']}/json"))
            for role in self._membership.running
            for listed in swarm.get(role, "/containers/json?all=1")
            if listed["State"] == "running" or "com.docker.swarm.task.id" not in listed["Labels"]
        ]
        swarm.network_names |= {network["Id"]: network["Name"] for network in self._networks}
        for _, container in self._containers:
            if "com.docker.swarm.task.id" not in container["Config"]["Labels"]:
                self._name_networks(container)
        self.availability: dict[str, str] = {node["Description"].get("Hostname"): node["Spec"]["Availability"] for node in others["node"]}
        for node in others["node"]:
            # Either of two managers can win an election.
            self._add("node that leads", node.get("ManagerStatus", {}).get("Leader"))
            shown = {"Spec": node["Spec"], "Status": node["Status"], "ManagerStatus": node.get("ManagerStatus", {}) | {"Leader": None}}
            self._add(f"node {node['Description'].get('Hostname')}", shown)
        for kind in ("secret", "config"):
            for item in others[kind]:
                self._add(f"{kind} {item['Spec']['Name']}", item["Spec"])
        spec = swarm.get("manager", "/swarm")["Spec"]
        self._add("swarm", spec)
        self.objects = Objects(
            self._services, self._networks, others["secret"], others["config"], others["node"], self._containers, spec["Raft"], self._tasks
        )
        self._add_services()
        self._add_networks()
        self._add_containers()
        self._add_events(since)

    @property
    def is_quiet(self) -> bool:
        """True if no task, update or change of membership is under way."""
        updates = [service.get("UpdateStatus", {}).get("State") for service in self._services]
        is_updating = "updating" in updates or "rollback_started" in updates
        are_settled = all(
            task["Status"]["State"] in SETTLED and (task["Status"]["State"] != "running" or task["DesiredState"] == "running")
            for task in self._tasks
            if not self._is_stranded(task)
        )
        return not is_updating and are_settled and self._membership.is_known_to(self.objects.nodes) and not self._lacks_peers

    @property
    def _lacks_peers(self) -> bool:
        """True until Docker's worker has joined the gossip again. After a restart of the manager, it tries once a minute."""
        ready = sum(node["Status"]["State"] == "ready" for node in self.objects.nodes)
        return self._swarm.uses_engine and any(0 < len(network.get("Peers") or ()) < ready for network in self._ingress)

    @property
    def has_waiting_tasks(self) -> bool:
        """True if a task waits for its predecessor to stop."""
        return any(task["DesiredState"] == "ready" for task in self._tasks)

    def failures(self, known: Container[str]) -> Facts:
        """Returns the errors of each slot in which two tasks have failed, not counting the known ones."""
        slots = defaultdict(list)
        for task in self._tasks:
            if task["ID"] not in known and task["Status"]["State"] in ("failed", "rejected"):
                slots[self._names.get(task["ServiceID"]), slot(task)].append(task["Status"])
        return {
            f"failing tasks {service}": {self.normalized(f"{status['State']}: {status.get('Err')}") for status in statuses}
            for (service, _), statuses in slots.items()
            if len(statuses) > 1
        }

    @property
    def tasks(self) -> dict[str, str]:
        """The name of each task's service, by the task's ID."""
        return {task["ID"]: self._names[task["ServiceID"]] for task in self._tasks if task["ServiceID"] in self._names}

    @property
    def constraints(self) -> dict[str, list[str]]:
        """The placement constraints of each service, by its name."""
        specs = (service["Spec"] for service in self._services)
        return {spec["Name"]: spec["TaskTemplate"].get("Placement", {}).get("Constraints", []) for spec in specs}

    @property
    def oversized(self) -> set[str]:
        """The names of the global services with a task that reserves more than its node has."""
        waiting = (task for task in self._tasks if task.get("NodeID") and "insufficient resources" in task["Status"].get("Err", ""))
        return {self._names.get(task["ServiceID"], "") for task in waiting}

    def services_on(self, role: str) -> Counter[str]:
        """Returns the number of each service's running tasks on a node."""
        running = (owner(container) for place, container in self._containers if place == role and container["State"]["Running"])
        return Counter(name for name in running if name not in self.standalone)

    @property
    def standalone(self) -> list[str]:
        """The names of the containers that are no tasks."""
        return sorted(name for _, container in self._containers if (name := owner(container)).startswith("c"))

    def named(self, text: str) -> str:
        """Returns the text with names in place of known IDs."""
        for identifier, name in self._names.items():
            text = text.replace(identifier, f"<{name}>")
        return text

    def normalized(self, text: str) -> str:
        """Returns the text with names in place of known IDs, and placeholders for other IDs and addresses."""
        text = self.named(text)
        for pattern, placeholder in ANONYMOUS:
            text = pattern.sub(placeholder, text)
        return USERS.sub(lambda users: ", ".join(sorted(users[0].split(", "))), text)

    def _add(self, path: str, value: Any, separator: str = " ") -> None:
        """Adds the leaves of a JSON value. Empty ones count as missing, as they do for clients in Go."""
        if isinstance(value, dict):
            for key, inner in value.items():
                if key not in TIMES and key != "Version":
                    self._add(f"{path}{separator}{self.normalized(key)}", inner, ".")
        elif isinstance(value, list) and any(isinstance(inner, dict) for inner in value):
            for inner in value:
                self._add(path + "[]", inner, ".")
        elif path.endswith("vxlanid_list") and re.fullmatch(r"4[01]\d\d", str(value)):
            # The swarm has chosen it. Docker begins again with the lowest free one when its leader changes.
            self.facts[path].add('"<vxlan id>"')
        elif value:
            self.facts[path].add(self.normalized(json.dumps(value)))

    def _name_networks(self, container: Any) -> None:
        """Replaces the IDs of a standalone container's networks by their names, and adds a fact for each."""
        names, host, settings = self._swarm.network_names, container["HostConfig"], container["NetworkSettings"]
        for identifier in {host["NetworkMode"], *settings["Networks"]} & names.keys():
            self._add(f"container {owner(container)} names {names[identifier]} by its ID", True)
        host["NetworkMode"] = names.get(host["NetworkMode"], host["NetworkMode"])
        settings["Networks"] = {names.get(network, network): endpoint for network, endpoint in settings["Networks"].items()}

    def _add_services(self) -> None:
        for service in self._services:
            name = service["Spec"]["Name"]
            places = service["Endpoint"].get("VirtualIPs", [])
            endpoint = service["Endpoint"] | {"VirtualIPs": [place for place in places if "Addr" in place]}
            for key, spec in ((key, service.get(key, {})) for key in ("Spec", "PreviousSpec")):
                if spec.get("TaskTemplate", {}).get("Networks"):
                    self._add(f"service {name} {key}.ignored Networks", bool(spec.pop("Networks", None)))
            tasks = [task for task in self._tasks if task["ServiceID"] == service["ID"]]
            # The choice of nodes decides how many tasks an absent node has. They count as running.
            stranded = sum(self._is_stranded(task) and task["Status"]["State"] == "running" for task in tasks)
            counts = service["ServiceStatus"] | {"RunningTasks": service["ServiceStatus"]["RunningTasks"] - stranded}
            self._add(f"service {name}", service | {"Endpoint": None, "ServiceStatus": counts})
            self._add(f"service {name} {'' if endpoint['VirtualIPs'] or endpoint.get('Ports') else 'empty '}Endpoint", endpoint, ".")
            for place in places:
                self._add(f"service {name} VirtualIPs without address in {self.normalized(place['NetworkID'])}", "Addr" not in place)
            current = [task for task in tasks if task["DesiredState"] in ("running", "complete")]
            replaced = replaced_pending(current)
            self._add(f"replaced pending tasks {name}", bool(replaced))
            current = [task for task in current if task not in replaced]
            self._add(f"tasks {name}", Counter(task["Status"]["State"] for task in current))
            for task in current:
                status = {key: task["Status"].get(key) for key in ("Message", "Err", "PortStatus")}
                networks = [place["Network"]["ID"] for place in task.get("NetworksAttachments", [])]
                self._add(f"task {name}", {"Spec": task["Spec"] | {"Networks": None}, "Status": status})
                own = task["Spec"].get("Networks")
                is_copy = own and own == service["Spec"].get("Networks")
                self._add(f"task {name} Spec.Networks", "<the service's deprecated field>" if is_copy else own)
                self._add(f"task {name} {task['Status']['State']} Networks", sorted(map(self.normalized, networks)))

    def _add_networks(self) -> None:
        for network in self._networks:
            self._add(f"network {network['Name']}", network)
        # The swarm networks of a worker depend on the choice of nodes.
        route = "/networks?filters=" + quote('{"scope":["local"]}')
        local = self._swarm.get("worker", route) if "worker" in self._membership.running else []
        self._add("worker networks", sorted(network["Name"] for network in local))
        self._local_networks = {"manager": self._networks, "worker": local}

    def _add_containers(self) -> None:
        for _, container in self._containers:
            name = owner(container)
            if not self.is_quiet:
                # The name contains the slot, and Docker updates slots in random order.
                container["Config"]["Labels"].pop("com.docker.swarm.task.name", None)
            self._add(f"container {name}", self._settings(container))
            self._add(f"container {name} Running", container["State"]["Running"])
            for network, endpoint in container["NetworkSettings"]["Networks"].items():
                # Only a running container is sure to be in the network that has this ID now.
                is_in_swarm = any(known["Name"] == network and known["Scope"] == "swarm" for known in self._networks)
                keys = ["NetworkID", "IPAddress"] if is_in_swarm and container["State"]["Running"] else []
                # The engines' pools have subnets of two sizes.
                keys += ["IPPrefixLen"] if keys and self._is_overlay(network) else []
                self._add(f"container {name} Networks.{network}", {"Listed": True} | {key: endpoint[key] for key in keys}, ".")

    def _settings(self, container: Any) -> dict[str, Any]:
        """Returns the settings of a container. Placeholders stand for those that swarmd adds, but only if their values are right."""
        config, host = dict(container["Config"]), dict(container["HostConfig"])
        networks = container["NetworkSettings"]["Networks"]
        overlays = [endpoint for network, endpoint in networks.items() if self._is_overlay(network)]
        if host["Dns"] in ([endpoint["Gateway"]] for endpoint in overlays):
            host["Dns"] = "<the node in an overlay network>"
        if task := next((task for task in self._tasks if task["ID"] == config["Labels"].get("com.docker.swarm.task.id")), None):
            grace = task["Spec"]["ContainerSpec"].get("StopGracePeriod")
            if "StopTimeout" in config:
                is_right = grace is not None and config["StopTimeout"] == math.ceil(grace / 10**9)
                config["StopTimeout"] = "<the grace period>" if is_right else f"{config['StopTimeout']} s"
            if host["NetworkMode"] in [place["Network"]["ID"] for place in task.get("NetworksAttachments", [])]:
                host["NetworkMode"] = "<a network of the task>"
        return {"Config": config, "HostConfig": host, "Mounts": container["Mounts"]}

    def _add_events(self, since: float) -> None:
        for event in self._swarm.get("manager", f"/events?since={since:.6f}&until={time.time():.6f}"):
            attributes = event["Actor"]["Attributes"]
            container = next((owner(found) for _, found in self._containers if found["Id"] == attributes.get("container")), "")
            # Docker updates objects for reasons of its own, and tasks connect on any node.
            if event["scope"] == "swarm" and event["Action"] != "update":
                self._add(f"event {event['Type']} {event['Action']} {attributes.get('name')}", True)
            elif event["Type"] == "network" and event["Action"] == "connect" and container.startswith("c"):
                self._add(f"event network connect {attributes['name']}", f"{event['Actor']['ID']} {attributes['type']}")

    def probe(self) -> None:
        """Adds what the programs in containers see, and the users' firewall. It takes longer than all the rest."""
        running = [(role, container) for role, container in self._containers if container["State"]["Running"]]
        virtual = {
            place["Addr"].split("/")[0]: f"vip of {service['Spec']['Name']}@{self._names.get(place['NetworkID'])}"
            for service in self._services
            for place in service["Endpoint"].get("VirtualIPs", [])
            if "Addr" in place
        }
        if isinstance(self._swarm, VirtualSwarm):
            self._add_traffic(running, virtual)
        else:
            self._add_insides(running, virtual)
        rules = self._swarm.run("worker", "iptables -S DOCKER-USER").output.splitlines()
        self._add("worker DOCKER-USER", [rule for rule in rules if not rule.endswith("-j RETURN")])

    def _add_traffic(self, running: list[tuple[str, Any]], virtual: dict[str, str]) -> None:
        """Adds the published ports that answer this computer, and the virtual addresses that answer each container."""
        for service in self._services:
            for port in service["Endpoint"].get("Ports", []):
                if port["Protocol"] == "tcp" and port["PublishMode"] == "ingress" and "PublishedPort" in port:
                    answering = [role for role in ROLES if accepts(self._swarm.addresses[role], port["PublishedPort"])]
                    self._add(f"port {port['TargetPort']} of {service['Spec']['Name']} answers at", answering)
        addresses = " ".join(address for address, name in virtual.items() if not name.endswith("@ingress"))
        for name, (role, container) in {owner(container): (role, container) for role, container in running}.items():
            connect = f'nsenter -t {container["State"]["Pid"]} -n timeout 5 bash -c "</dev/tcp/$address/80" 2>/dev/null'
            answering = self._swarm.run(role, f"for address in {addresses}; do {connect} && echo $address; done").output.split()
            self._add(f"inside {name} connects to", sorted(virtual[address] for address in answering if address in virtual))

    def _add_insides(self, running: list[tuple[str, Any]], virtual: dict[str, str]) -> None:
        owners = {
            endpoint["IPAddress"]: f"{owner(container)}@{'internal ' if self._is_internal(network) else ''}{network}"
            for _, container in running
            for network, endpoint in container["NetworkSettings"]["Networks"].items()
            if self._is_overlay(network)
        }
        services = [service["Spec"]["Name"] for service in self._services]
        names = [*services, *(f"tasks.{name}" for name in services), "db", "web", "box", "far", "ct1", "ct2"]
        for name, (role, container) in {owner(container): (role, container) for role, container in running}.items():
            inside = Inside(self._swarm.root(role) / "proc" / str(container["State"]["Pid"]))
            networks = container["NetworkSettings"]["Networks"]
            try:
                self._add_files(name, inside, container)
                if "host" in networks:
                    continue
                self._add_routes(name, inside, role, networks)
                if not any(self._is_overlay(network) and network != "ingress" for network in networks):
                    continue
                for asked, addresses in inside.resolve(names).items():
                    self._add(f"inside {name} resolves {asked}", sorted((owners | virtual).get(a, "other") for a in addresses))
                    if set(addresses) in self._namesakes(asked, role, networks):
                        self.remarks[f"inside {name} resolves {asked}"].add("swarmd answers with the containers on the asking node")
                # Docker also keeps a task from its own address in the ingress network.
                others = owners.keys() - {networks.get("ingress", {}).get("IPAddress")}
                self._add(f"inside {name} reaches", sorted({owners[address] for address in inside.reaches(others)}))
            except OSError as error:
                raise UnavailableError(self._swarm, f"container {name}: {error}") from error

    def _namesakes(self, name: str, role: str, networks: Iterable[str]) -> Iterator[set[str]]:
        """Yields for each network the addresses of a node's containers that have a name."""
        for network in networks:
            local = [found for place, found in self._containers if place == role and found["State"]["Running"]]
            endpoints = [found["NetworkSettings"]["Networks"].get(network, {}) for found in local]
            if addresses := {endpoint["IPAddress"] for endpoint in endpoints if name in (endpoint.get("DNSNames") or [])}:
                yield addresses

    def _add_routes(self, name: str, inside: Inside, role: str, networks: dict[str, Any]) -> None:
        subnets = {network: f"{place['IPAddress']}/{place['IPPrefixLen']}" for network, place in networks.items() if place["IPAddress"]}
        for network in self._local_networks[role]:
            if network["Name"] == "docker_gwbridge" and network["IPAM"]["Config"]:
                subnets["docker_gwbridge"] = network["IPAM"]["Config"][0]["Subnet"]

        def network_of(address: str) -> str:
            found = (key for key, subnet in subnets.items() if ipaddress.ip_address(address) in ipaddress.ip_network(subnet, False))
            return next(found, "another network")

        for destination, gateway, mtu in inside.routes():
            if destination != "0.0.0.0":
                self._add(f"inside {name} route to {network_of(destination)}", f"MTU {mtu}")
            elif self._is_overlay(way := network_of(gateway)):
                # The route to that network has the MTU.
                self._add(f"inside {name} route to default", f"via an {'internal ' if self._is_internal(way) else ''}overlay network")
            else:
                self._add(f"inside {name} route to default", f"via {way}, MTU {mtu}")

    def _add_files(self, name: str, inside: Inside, container: Any) -> None:
        self._add(f"inside {name} environment", inside.environment())
        for mount in inside.mounts():
            path, mode = mount.split()
            self._add(f"inside {name} mount {path}", mode)
            if path.startswith(("/run/secrets/", "/k", "/etc/k", "/etc/resolv", "/etc/hosts")):
                status, lines = inside.file(path)
                if path == "/etc/hosts" and "host" not in container["NetworkSettings"]["Networks"]:
                    lines = list(self._split_hosts(name, lines, container))
                self._add(f"inside {name} file {path}", f"{status} {lines}")

    def _split_hosts(self, name: str, lines: list[str], container: Any) -> Iterator[str]:
        """Yields the lines of /etc/hosts, the container's own with the kind of their network.

        Those with its address in `ingress`, or with a former one, become facts instead.
        """
        networks = {endpoint["IPAddress"]: network for network, endpoint in container["NetworkSettings"]["Networks"].items()}
        for line in lines:
            address, *names = line.split()
            if container["Config"]["Hostname"] not in names:
                yield line
            elif (network := networks.pop(address, None)) is None:
                self._add(f"inside {name} has a former address in /etc/hosts", True)
            elif network == "ingress":
                self._add(f"inside {name} has its address in ingress in /etc/hosts", " ".join(names))
            else:
                yield f"{line} @{'internal' if self._is_internal(network) else 'overlay' if self._is_overlay(network) else 'local'}"

    def _is_stranded(self, task: Any) -> bool:
        """Returns True if the swarm has given up a task, and its node cannot report the end."""
        return task["DesiredState"] in ("shutdown", "remove") and task.get("NodeID", "") not in {"", *self._membership.present}

    def _driver(self, name: str) -> str:
        """Returns the driver of a swarm network, and nothing for other networks."""
        return next((network["Driver"] for network in self._networks if network["Name"] == name and network["Scope"] == "swarm"), "")

    def _is_internal(self, name: str) -> bool:
        return any(network["Name"] == name and network["Internal"] for network in self._networks)

    def _is_overlay(self, name: str) -> bool:
        return self._driver(name) == "overlay"


def slot(task: Any) -> str:
    """Returns what a task shares with its replacements: a number, or the node in a global service."""
    return str(task.get("Slot") or task.get("NodeID"))


def replaced_pending(tasks: list[Any]) -> list[Any]:
    """Returns the pending tasks that are not the newest of their slot."""
    slots = defaultdict(list)
    for task in sorted(tasks, key=lambda task: datetime.fromisoformat(task["CreatedAt"])):
        slots[slot(task)].append(task)
    return [task for members in slots.values() for task in members[:-1] if task["Status"]["State"] == "pending"]
