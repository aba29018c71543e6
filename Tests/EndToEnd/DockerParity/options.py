"""Options of the docker command. Their names come from its help, and only their values from here."""

import re
from collections.abc import Callable

# An option that is neither here nor in LEFT_OUT, and whose type has no values, ends the search.
VALUES: dict[str, list[str]] = {
    "add-host": ["one:10.9.9.1"],
    "alias": ["db"],
    "availability": ["active", "active", "pause", "drain", "away"],
    "cap": ["NET_ADMIN", "CAP_CHOWN", "all"],
    "cap-drop": ["MKNOD", "NET_RAW"],
    "config": ["k1", "source=k2,target=/etc/k,mode=0440,uid=7"],
    "constraint": ["node.role==worker", "node.hostname==manager", "node.labels.zone==a", "node.role!=nobody", "node.role=x"],
    "container-label": ["c=1", "c"],
    "dns": ["10.77.0.1"],
    "dns-option": ["timeout:1"],
    "dns-search": ["example.test"],
    "driver-opt": ["own=1"],
    "endpoint-mode": ["dnsrr", "vip", "none"],
    "env": ["A=1", "B=two words", "T={{.Service.Name}}", "E=", "W={{.Nothing}}"],
    "gateway": ["10.9.1.254"],
    "generic-resource": ["gpu=1"],
    "group": ["100", "7", "audio"],
    "host": ["one:10.9.9.1", "two:10.9.9.2"],
    "hostname": ["box", "box.example.test"],
    "ip": ["10.9.1.50", "10.9.2.50"],
    "ip-range": ["10.9.1.128/25"],
    "ipam-opt": ["a=b"],
    "isolation": ["default"],
    "label": ["keep=1", "zone=a", "flag"],
    "limit-cpu": ["0.5"],
    "limit-memory": ["64m", "1m"],
    "limit-pids": ["50"],
    "link": ["s1:far", "ct1:far"],
    "log-driver": ["json-file", "local", "none"],
    "log-opt": ["max-size=1m"],
    "mode": ["global", "global", "replicated-job", "global-job"],
    "mount": [
        "type=volume,source=v1,target=/data",
        "type=tmpfs,target=/cache,tmpfs-size=1m",
        "type=bind,source=/etc/hostname,target=/name,readonly",
        "type=volume,target=/anonymous,volume-label=a=b",
        "type=bind,source=relative,target=/x",
    ],
    "network": ["n1", "n1", "n2", "name=n1,alias=db", "name=n2,alias=db", "name=n1,driver-opt=own=1", "ingress"],
    "network-alias": ["db"],
    "opt": ["com.docker.network.driver.mtu=1400", "own=1"],
    "placement-pref": ["spread=node.labels.zone"],
    "publish": ["8081:80", "8082:53/udp", "published=8083,target=80", "81"],
    "replicas": ["0", "1", "2", "3"],
    "reserve-cpu": ["0.01", "99"],
    "reserve-memory": ["8m"],
    "restart": ["always", "on-failure"],
    "restart-condition": ["any", "on-failure", "none"],
    "rollback-failure-action": ["pause", "continue", "rollback"],
    "rollback-order": ["start-first", "stop-first"],
    "secret": ["x1", "source=x2,target=password,mode=0400"],
    "stop-signal": ["SIGTERM", "SIGKILL"],
    "subnet": ["10.9.1.0/24", "10.9.2.0/24", "10.9.1.1/24"],
    "sysctl": ["net.core.somaxconn=99"],
    "template-driver": ["golang"],
    "ulimit": ["nofile=1024:2048"],
    "update-failure-action": ["pause", "continue", "rollback"],
    "update-order": ["start-first", "stop-first"],
    "user": ["65534", "7:7"],
    "workdir": ["/tmp"],
}

# What an option that ends in -rm takes, if it is not the beginning of the value.
REMOVED: dict[str, list[str]] = {
    "config": ["k1", "k2"],
    "constraint": VALUES["constraint"],
    "host": VALUES["host"],
    "mount": ["/data", "/cache", "/name"],
    "network": ["n1", "n2"],
    "placement-pref": VALUES["placement-pref"],
    "publish": ["80", "81"],
    "secret": ["x1", "x2"],
}

BY_TYPE = {"duration": ["1s", "2s"], "uint": ["1", "2"], "int": ["1", "2"], "float": ["0.5", "2"]}

LEFT_OUT = {
    # The steps set these themselves.
    *["name", "detach", "quiet", "driver", "scope", "config-from", "config-only", "ingress", "rollback"],
    # The tasks would no longer stay up, or the swarm would change its shape.
    *["entrypoint", "args", "image", "role"],
    # These need files, plugins, Windows or IPv6.
    *["env-file", "credential-spec", "ipam-driver", "aux-address", "ipv6", "ip6", "link-local-ip"],
}


class Options:
    """Lists the options of commands, each with one value."""

    def __init__(self, help_of: Callable[[str], str]) -> None:
        self._help_of = help_of
        self._known: dict[str, dict[str, list[str]]] = {}

    def of(self, command: str) -> dict[str, list[str]]:
        """Returns the ways to write each option of a command such as `service create`."""
        if command not in self._known:
            found = re.findall(r"^ +(?:-\w, )?--([a-z0-9-]+)(?: (\S+))?  ", self._help_of(command), re.MULTILINE)
            self._known[command] = {name: forms(name, kind) for name, kind in found if name not in LEFT_OUT}
        return self._known[command]


def forms(name: str, kind: str) -> list[str]:
    if name == "health-cmd":
        # The first check would take 30 s.
        return ["--health-cmd true --health-interval 1s"]
    if not kind:
        return [f"--{name}"]
    base = name.removesuffix("-add").removesuffix("-rm")
    values = VALUES.get(base) or BY_TYPE.get(kind)
    if values is None:
        raise SystemExit(f"differences: the option --{name} has no values: add some to {__file__}")
    if name.endswith("-rm"):
        values = REMOVED.get(base, [value.split("=")[0] for value in values])
    return [f"--{name} '{value}'" for value in values]
