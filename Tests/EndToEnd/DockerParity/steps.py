"""Draws sequences of what people type."""

import json
import random
import re
import shlex
from collections.abc import Callable
from dataclasses import dataclass, replace

from options import Options, forms
from specification import Specification
from swarm import INVITATION, ROLES

# A program that logs a line, listens on port 80, and ends at once when it is told to.
SERVER = ["sh", "-c", 'trap "exit 0" TERM; echo up; httpd 2>/dev/null; sleep 1d & wait']
NAMES = re.compile(r"\b(?:(?:[nsxk]|ct)[1-3]|s[tu])\b")
# One that ignores the request to stop, so that its networks outlast it for the grace period.
SLOW_TO_STOP = ["sh", "-c", "echo up; httpd; sleep 1d"]
# No name is hexadecimal: the engine would take that of a missing container for the beginning of an ID.
SERVICES, NETWORKS, CONTAINERS = ["s1", "s2"], ["n1", "n2"], ["ct1", "ct2"]
CURL = "curl -sg --unix-socket /run/docker.sock"
# Without the reset, systemd refuses the fourth start in a minute.
RESTART, START = (f"systemctl reset-failed; systemctl {verb} docker" for verb in ("restart", "start"))
STOP = "systemctl stop docker.socket docker"
WITH_LOCAL_NETWORK = "docker network create n3 >/dev/null 2>&1; "


@dataclass(frozen=True)
class Step:
    """A shell command on a node. It also works without any of its options."""

    role: str
    command: str
    options: tuple[str, ...] = ()
    arguments: str = ""

    @property
    def line(self) -> str:
        return " ".join(part for part in (self.command, *self.options, self.arguments) if part)

    @property
    def names(self) -> set[str]:
        return set(NAMES.findall(self.line))

    @property
    def containers(self) -> set[str]:
        return {name for name in self.names if name.startswith("c")}

    def without(self, option: str) -> "Step":
        return replace(self, options=tuple(other for other in self.options if other != option))

    def avoiding(self, patterns: list[re.Pattern[str]]) -> "Step":
        """Returns the step without each option that makes its line match a pattern."""
        lines = {option: replace(self, options=(option,)).line for option in self.options}
        return replace(self, options=tuple(o for o in self.options if not any(pattern.search(lines[o]) for pattern in patterns)))

    def __str__(self) -> str:
        return f"{self.role}$ {self.line}"


def parsed(script: str) -> dict[str, list[Step]]:
    """Returns the sequences of a script by their titles. Each has a line `# TITLE`, and then steps as the search prints them."""
    sequences: dict[str, list[Step]] = {}
    steps: list[Step] = sequences.setdefault("script", [])
    for number, line in enumerate(script.splitlines(), 1):
        role, _, command = line.partition("$ ")
        if line.startswith("#"):
            steps = sequences.setdefault(line.lstrip("# "), [])
        elif role in ROLES:
            steps.append(Step(role, command.replace("$SERVER", shlex.join(SERVER))))
        elif line.strip():
            raise ValueError(f'line {number} of the script has to begin with "manager$ ", "worker$ " or "#"')
    if not any(sequences.values()):
        raise ValueError('the script has no step: begin a line with "manager$ " or "worker$ "')
    return {title: steps for title, steps in sequences.items() if steps}


def request(route: str, body: str, changes: tuple[str, ...]) -> Step:
    """Returns a step that posts what jq makes of the output of the command `body`, as the libraries of Ansible and Terraform do."""
    identifiers = "".join(
        f' --arg {name} "$(docker {kind} ls -q -f name={name})"'
        for kind, name in (("secret", "x1"), ("config", "k1"))
        if any(f"${name}" in change for change in changes)
    )
    post = f"{CURL} --fail-with-body -w '\\n%{{http_code}}' --json @- -X POST engine{route}"
    return Step("manager", f"{body} | jq{identifiers} '.", tuple(f"| {change}" for change in changes), f"' | {post}")


def creation(kind: str, body: dict[str, object], changes: tuple[str, ...]) -> Step:
    return request(f"/{kind}s/create", f"echo {shlex.quote(json.dumps(body))}", changes)


def update(path: str, changes: tuple[str, ...]) -> Step:
    """Returns a step that changes the spec of an object such as `/services/s1`."""
    return request(f"{path}/update?version=$({CURL} engine{path} | jq .Version.Index)", f"{CURL} engine{path} | jq .Spec", changes)


class Typist:
    """Draws steps from a seed. It prefers names that it has used, but does not know which commands have failed."""

    def __init__(self, seed: int, options: Options, specification: Specification) -> None:
        self._random = random.Random(seed)
        self._options = options
        self._specification = specification
        self._created: list[str] = []
        #: The node of each container.
        self._places: dict[str, str] = {}
        #: The mode of the stack's job, while the stack is deployed.
        self._job_mode: str | None = None

    def sequence(self, length: int) -> list[Step]:
        kinds: list[tuple[int, Callable[[], Step]]] = [
            (2, self._create_network), (1, self._create_local_network), (2, self._change_network), (2, self._data),
            (4, self._create_service), (6, self._change_service), (3, self._create_container), (5, self._change_container),
            (3, self._stack), (1, self._compose), (1, self._node), (1, self._host), (5, self._query),
            (1, self._create_host_service), (3, self._post_service), (4, self._post_update), (2, self._post_other), (2, self._get_list),
        ]  # fmt: skip
        first_service = self._random.choice([self._create_service, self._create_service, self._post_service])
        steps = [self._create_network(), self._data(), first_service(), self._create_container()]
        while len(steps) < length:
            repeats = self._random.random() < 0.15
            draw = self._random.choices([kind for _, kind in kinds], [weight for weight, _ in kinds])[0]
            steps.append(steps[-1] if repeats else draw())
        if self._random.random() < 0.4:
            place = self._random.randint(4, length)
            steps[place:place] = self._episode()
        if self._random.random() < 0.6:
            place = self._random.randint(2, length // 2)
            steps[place:place] = self._random.choice([self._haste, self._overlapping_updates, self._replace_stack])()
        return steps + (self._move_container() if self._random.random() < 0.1 else [])

    def _one(self, *choices: str) -> str:
        return self._random.choice(choices)

    def _some(self, command: str, most: int, always: tuple[str, ...] = ()) -> tuple[str, ...]:
        return always + self._draw(self._options.of(command), most)

    def _changes(self, route: str, most: int) -> tuple[str, ...]:
        return self._draw(self._specification.changes(route), most)

    def _draw(self, known: dict[str, list[str]], most: int) -> tuple[str, ...]:
        names = self._random.sample(sorted(known), self._random.randint(0, min(most, len(known))))
        return tuple(self._one(*known[name]) for name in names)

    def _maybe(self, chance: float, name: str) -> tuple[str, ...]:
        return (self._one(*forms(name, "string")),) if self._random.random() < chance else ()

    def _new(self, names: list[str]) -> str:
        name = next((name for name in names if name not in self._created), self._one(*names))
        self._created.append(name)
        return name

    def _old(self, names: list[str]) -> str:
        used = [name for name in names if name in self._created]
        return self._one(*(used if used and self._random.random() < 0.95 else names))

    def _create_network(self) -> Step:
        name = self._new(NETWORKS)
        usual = (f"--subnet 10.9.{name[1]}.0/24", "--attachable")[self._random.choice([0, 0, 0, 1, 1, 2]) :]
        drawn = [option for option in self._some("network create", 2) if not (usual[1:] and option.startswith("--subnet"))]
        return Step("manager", "docker network create -d overlay", (*usual, *drawn), name)

    def _create_local_network(self) -> Step:
        if self._random.random() < 0.5:
            return Step(self._one(*ROLES), "docker network create", self._maybe(0.7, "label"), "n3")
        driver = self._one("bridge", "macvlan", "ipvlan")
        return Step("manager", f"docker network create --scope swarm -d {driver}", self._maybe(0.3, "label"), self._new(NETWORKS))

    def _change_network(self) -> Step:
        if self._random.random() < 0.3:
            return Step("manager", "docker network rm", (), self._old(NETWORKS))
        kept = self._one("label!=keep=1", "label!=flag", "label=zone", "until=1h", "name=n1")
        return Step(self._one(*ROLES), "docker network prune -f", (f"--filter '{kept}'",))

    def _data(self) -> Step:
        kind, names = self._random.choice([("secret", ["x1", "x2"]), ("config", ["k1", "k2"])])
        if set(names) & set(self._created) and self._random.random() < 0.4:
            return Step("manager", f"docker {kind} rm", (), self._old(names))
        command = f"echo 'of {{{{.Service.Name}}}}' | docker {kind} create"
        return Step("manager", command, self._some(f"{kind} create", 1), f"{self._new(names)} -")

    def _create_service(self) -> Step:
        name = self._new(SERVICES)
        network = self._old(NETWORKS)
        usual: tuple[str, ...] = self._random.choice([(), (f"--network {network}",), (f"--network name={network},alias=db",)])
        usual += self._maybe(0.3, "mode") + self._maybe(0.4, "publish")
        options = self._some("service create", 4, usual)
        mode = next((option for option in reversed(options) if option.startswith("--mode ")), "")
        program, monitors = (["echo", "done"], ()) if mode.endswith("-job'") else (SERVER, ("--update-monitor 1s", "--rollback-monitor 1s"))
        return Step("manager", f"docker service create -d --name {name}", monitors + options, f"busybox {shlex.join(program)}")

    def _create_host_service(self) -> Step:
        """Nothing updates this service: with a second network, Docker's result depends on the order of random IDs."""
        return Step(
            "manager",
            "docker service create -d --name s3 --network host --constraint node.role==worker",
            self._maybe(0.5, "dns"),
            f"busybox {shlex.join(SERVER)}",
        )

    def _change_service(self) -> Step:
        name = self._old(SERVICES)
        if self._random.random() < 0.7:
            return Step("manager", "docker service update -d", self._some("service update", 3), name)
        return Step("manager", "docker service " + self._one(f"rollback -d {name}", f"rm {name}", f"scale -d {name}=2"))

    def _create_container(self) -> Step:
        name = self._new(CONTAINERS)
        role = self._places.setdefault(name, self._one(*ROLES))
        options: tuple[str, ...] = (f"--network {self._old(NETWORKS)}",) if self._random.random() < 0.7 else ()
        if options:
            options += self._random.choice([(), (), (f"--ip 10.9.{options[0][-1]}.50",)]) + self._maybe(0.3, "network-alias")
            options += self._maybe(0.2, "link")
        options += self._maybe(0.3, self._one("hostname", "dns", "restart", "add-host", "dns-search"))
        return Step(role, f"docker {self._one('run -d', 'run -d', 'create')} --name {name}", options, f"busybox {shlex.join(SERVER)}")

    def _change_container(self) -> Step:
        name = self._old(CONTAINERS)
        role = self._places.get(name, "manager")
        verb = self._one("connect", "connect", "disconnect", "start", "stop", "restart", "rm -f")
        if not verb.endswith("connect"):
            return Step(role, f"docker {verb}", (), name)
        if self._random.random() < 0.25:
            return Step(role, f"{WITH_LOCAL_NETWORK}docker network {verb}", (), f"n3 {name}")
        return Step(role, f"docker network {verb}", self._some(f"network {verb}", 1), f"{self._old(NETWORKS)} {name}")

    def _move_container(self) -> list[Step]:
        """Returns steps in which one container joins and leaves networks in turn. Single draws seldom form such a chain."""
        role, first = self._one(*ROLES), self._one("n1", "n1", "n3")
        steps = [] if "n2" in self._created else [self._create_network(), self._create_service()]
        if "ct3" in self._places:
            # The facts of two containers with one name would be mixed.
            steps.append(Step(self._places["ct3"], "docker rm -f", (), "ct3"))
        run = f"{WITH_LOCAL_NETWORK}docker run -d --name ct3 --network {first}"
        steps.append(Step(role, run, self._maybe(0.2, "dns"), f"busybox {shlex.join(SERVER)}"))
        joined = {first}
        for network in self._random.choices([*NETWORKS, "n3"], k=6):
            steps.append(Step(role, f"docker network {'disconnect' if network in joined else 'connect'}", (), f"{network} ct3"))
            joined ^= {network}
        return steps

    def _stack(self) -> Step:
        if "st" in self._created and self._random.random() < 0.2:
            self._job_mode = None
            return Step("manager", "docker stack rm st")
        self._created.append("st")
        web = {"image": "busybox", "command": SERVER, "deploy": {"update_config": {"monitor": "1s"}}}
        if self._random.random() < 0.3:
            web["environment"] = ["A=1"]
        mode = self._job_mode or self._one("replicated-job", "replicated-job", "global-job")
        job = {"image": "busybox", "command": ["true"], "deploy": {"mode": mode}}
        services = {"web": web, "job": job} if self._random.random() < 0.7 else {"web": web}
        if self._job_mode and self._random.random() < 0.1:
            # A change of mode fails. It comes alone: the client takes the services in random order, and stops at the first error.
            services = {"web": web | {"deploy": {"mode": "global"}}}
        self._job_mode = mode
        file = shlex.quote(json.dumps({"version": "3.9", "services": services}))
        return Step("manager", f"echo {file} | docker stack deploy -d -c -", self._random.choice([(), ("--prune",)]), "st")

    def _replace_stack(self) -> list[Step]:
        """Returns steps that deploy a stack while the task of a removed one still stops."""
        web = {"image": "busybox", "command": SLOW_TO_STOP, "stop_grace_period": "6s", "deploy": {"mode": "global"}}
        deploy = f"echo {shlex.quote(json.dumps({'version': '3.9', 'services': {'web': web}}))} | docker stack deploy -d -c -"
        gateway = "$(docker network inspect -f '{{(index .IPAM.Config 0).Gateway}}' docker_gwbridge)"
        successor = self._one("st", "st", "su")
        return [
            Step("manager", "docker stack rm st"),
            Step("manager", f"{deploy} su"),
            Step("manager", f"former={gateway}; docker stack rm su; {deploy} {successor}; sleep 8; test $former = {gateway}"),
            Step("manager", f"docker stack rm {successor}"),
        ]

    def _overlapping_updates(self) -> list[Step]:
        """Returns steps that update a service again while its new tasks are still starting."""
        name = self._old(SERVICES)
        health = "--health-cmd 'test -e /ready' --health-interval 1s --health-start-period 1m"
        order = self._one("start-first", "start-first", "stop-first")
        create = f"docker service create -d --name {name} --init --restart-condition none --update-monitor 1s --rollback-monitor 1s"
        changes = [f"update -d --env-add V={number}" for number in range(self._random.randint(1, 3))]
        changes.append(self._one("update -d --env-add V=last", "update -d --args false", "rollback -d", "update -d --label-add tier=web"))
        return [
            Step("manager", f"docker service rm {name}"),
            Step("manager", f"{create} {health} --update-order {order} busybox sh -c 'sleep 12; touch /ready; exec sleep 1d'"),
            Step("manager", "; sleep 2; ".join(f"docker service {change} {name}" for change in changes)),
        ]

    def _haste(self) -> list[Step]:
        """Returns commands that follow each other without a pause, as in a script."""
        name, network = self._old(SERVICES), self._old(NETWORKS)
        program = f"--stop-grace-period 6s --update-monitor 1s busybox {shlex.join(SLOW_TO_STOP)}"
        create, remove = f"docker service create -d --name {name}", f"docker service rm {name}"
        scripts = [
            [remove, f"{create} {program}"],
            [f"docker service scale -d {name}=3", f"docker service scale -d {name}=1"],
            [f"docker service update -d --publish-rm 80 {name}", f"docker service update -d --publish-add 8082:80 {name}"],
            [remove, f"docker network rm {network}", f"docker network create -d overlay {network}"],
            ["docker node update --availability drain worker", "docker node update --availability active worker"],
            [remove, "echo a | docker secret create x3 -", f"{create} --secret x3 {program}", remove, "docker secret rm x3"],
        ]
        first = Step("manager", f"{create} --network {network} -p 8082:80 --constraint node.role==manager {program}")
        return [Step("manager", remove), first, Step("manager", "; ".join(self._random.choice(scripts)))]

    def _compose(self) -> Step:
        self._places["ct3"] = "manager"
        network = self._old(NETWORKS)
        place = self._random.choice([{}, {"ipv4_address": f"10.9.{network[1]}.60"}])
        service = {"image": "busybox", "container_name": "ct3", "command": SERVER, "networks": {network: place}}
        file = shlex.quote(json.dumps({"services": {"app": service}, "networks": {network: {"external": True}}}))
        options = self._random.choice([(), ("--force-recreate",)])
        return Step("manager", f"echo {file} | docker compose -p own -f - up -d", options)

    def _node(self) -> Step:
        return Step("manager", "docker node update", self._some("node update", 2), self._one(*ROLES))

    def _host(self) -> Step:
        rule = "iptables -F DOCKER-USER; iptables -A DOCKER-USER -i eth0 -p tcp --dport 81 -j DROP"
        return Step("worker", self._one(RESTART, rule))

    def _episode(self) -> list[Step]:
        """Returns steps that disturb the swarm itself, and then bring it back to a manager and a worker."""
        return self._random.choice([self._outage, self._departure, self._promotion, self._lockout])()

    def _meanwhile(self) -> list[Step]:
        """Returns steps whose results do not depend on which tasks an absent node has."""
        nodes = Step("manager", "docker node ls --format '{{.Hostname}} {{.Status}} {{.Availability}}'")
        kinds: list[Callable[[], Step]] = [self._create_network, self._data, self._create_service, self._node, lambda: nodes]
        return [draw() for draw in self._random.sample(kinds, self._random.randint(0, 2))]

    def _outage(self) -> list[Step]:
        if self._random.random() < 0.3:
            return [Step("manager", RESTART)]
        return [Step("worker", STOP), *self._meanwhile(), Step("worker", START)]

    def _departure(self) -> list[Step]:
        removal = Step("manager", "docker node rm worker")
        mistakes = [removal, Step("manager", "docker swarm leave"), Step("worker", "docker node ls")]
        join = Step("worker", f"docker swarm join $(cat {INVITATION})", self._maybe(0.2, "availability"))
        return [self._random.choice([*mistakes, join]), Step("worker", "docker swarm leave"), *self._meanwhile(), removal, join]

    def _promotion(self) -> list[Step]:
        as_manager = [
            self._meanwhile(),
            [Step("worker", "docker swarm leave"), Step("manager", "docker node rm --force worker")],
            [Step("worker", RESTART)],
            # One of two managers is no majority.
            [Step("worker", STOP), Step("manager", "docker service ls"), Step("worker", START)],
        ]
        steps = [Step("manager", "docker node promote worker"), *self._random.choice(as_manager)]
        return [*steps, Step("manager", "docker node demote worker"), Step("manager", "docker node demote manager")]

    def _lockout(self) -> list[Step]:
        rotation = [Step("manager", "docker swarm unlock-key --rotate")] if self._random.random() < 0.3 else []
        wrong_key = self._one("", "secret", f"SWMKEY-1-{'A' * 43}")
        mistakes = [Step("manager", f"echo {wrong_key} | docker swarm unlock"), Step("manager", "docker swarm leave")]
        return [
            Step("manager", "docker swarm update --autolock"),
            *rotation,
            Step("manager", f"docker swarm unlock-key -q >key; {RESTART}"),
            self._random.choice(mistakes),
            *self._meanwhile(),
            Step("manager", "cat key | docker swarm unlock"),
            Step("manager", "docker swarm update --autolock=false"),
        ]

    def _query(self) -> Step:
        service, network = self._old(SERVICES), self._old(NETWORKS)
        label = self._one("label=zone", "label=keep=1", "label=keep=2", "name=1", "nothing=1")
        scope = self._one(label, "driver=overlay", "scope=swarm", "type=custom", "dangling=true")
        lines = [
            f"docker service ls --filter {self._one(label, 'mode=global', 'name=s')} --format '{{{{.Name}}}} {{{{.Mode}}}} {{{{.Replicas}}}}'",
            f"docker service ps --filter desired-state={self._one('running', 'ready', 'gone')} --format '{{{{.Image}}}}' {service}",
            f"docker service logs --raw {service}",
            f"docker service inspect --pretty {service} | grep -v -e Started: -e Completed:",
            f"docker network ls --filter {scope} --format '{{{{.Name}}}} {{{{.Driver}}}} {{{{.Scope}}}}'",
            f"docker ps -a --filter name=^c --filter network=$(docker network inspect -f '{{{{.Id}}}}' {network}) --format '{{{{.Names}}}}'",
            f"docker node ls --filter {self._one(label, 'role=worker', 'node.label=zone')} --format '{{{{.Hostname}}}} {{{{.Status}}}}'",
            f"docker {self._one('secret', 'config')} ls --filter {label} --format '{{{{.Name}}}}'",
            "docker stack ls; docker stack services --format '{{.Name}} {{.Replicas}}' st",
        ]
        return Step("manager", self._one(*lines))

    def _post_service(self) -> Step:
        """Creates a service without the defaults that the docker command adds."""
        body: dict[str, object] = {"Name": self._new(SERVICES), "TaskTemplate": {"ContainerSpec": {"Image": "busybox", "Args": SERVER}}}
        mode = self._random.choice([(), (), (".Mode.Global = {}",), (".Mode.Replicated = {}",), (".Mode.Replicated.Replicas = 2",)])
        return creation("service", body, mode + self._changes("/services/create", 4))

    def _post_update(self) -> Step:
        return update(f"/services/{self._old(SERVICES)}", self._changes("/services/create", 2))

    def _post_other(self) -> Step:
        kind, name = self._random.choice([("secret", "x1"), ("config", "k1")])
        network: dict[str, object] = {"Name": "n2", "Driver": "overlay"}
        steps = [
            creation("network", network, self._changes("/networks/create", 3)),
            creation(kind, {"Name": name, "Data": "ZGF0YQ=="}, self._changes(f"/{kind}s/create", 2)),
            update(f"/{kind}s/{name}", self._changes(f"/{kind}s/{{id}}/update", 1)),
            update(f"/nodes/{self._one(*ROLES)}", self._changes("/nodes/{id}/update", 2)),
            update("/swarm", self._changes("/swarm/update", 2)),
        ]
        return self._random.choice(steps)

    def _get_list(self) -> Step:
        route = self._one("/services", "/tasks", "/nodes", "/networks", "/secrets", "/configs")
        known = self._specification.filters(route)
        names = self._random.sample(sorted(known), self._random.randint(1, 2))
        filters = {name: sorted({self._one(*known[name]) for _ in range(self._random.randint(1, 2))}) for name in names}
        shown = ".message? // (map(.ServiceID // .Description.Hostname // .Spec.Name // .Name) | unique[])"
        return Step("manager", f"{CURL} -G --data-urlencode 'filters={json.dumps(filters)}' -X GET engine{route} | jq -r '{shown}'")
