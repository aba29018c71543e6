"""Fields and filters of the Engine API. Their names, types and enumerations come from its specification, and only other values from here."""

import json
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

SECOND = 10**9

# The values of fields, by the end of their path. A text that is neither here nor in LEFT_OUT ends the search.
VALUES: dict[str, list[Any]] = {
    ".Aliases[0]": ["db"],
    ".Architecture": ["x86_64", "amd64", "s390x"],
    ".AuxiliaryAddresses": [{"router": "10.9.2.200"}, {"router": "10.9.3.1"}, {"router": "1"}],
    ".CapabilityAdd[0]": ["CAP_NET_ADMIN", "net_raw", "ALL"],
    ".CapabilityDrop[0]": ["CAP_MKNOD", "chown"],
    ".Consistency": ["cached"],
    ".Constraints[0]": ["node.role == worker", "engine.labels.zone != a", "node.platform.os==linux", "node.role"],
    ".Data": ["b3RoZXI="],
    ".Delay": [SECOND],
    ".Dir": ["/tmp"],
    ".DriverConfig.Name": ["local"],
    ".DriverConfig.Options": [{"type": "tmpfs", "device": "tmpfs"}],
    ".Env[0]": ["A=1", "A", "N={{.Task.Name | len}}"],
    ".File.Mode": [0o400],
    ".File.Name": ["password", "/etc/k"],
    ".GID": ["7"],
    ".Gateway": ["10.9.2.254"],
    ".Groups[0]": ["100"],
    ".Hard": [4096],
    ".Hostname": ["box"],
    ".Hosts[0]": ["10.9.9.1 one", "10.9.9.2 two second", "one:10.9.9.1"],
    ".IPAM.Driver": ["default"],
    ".IPRange": ["10.9.2.128/25"],
    ".Interval": [SECOND, 1000],
    ".Kind": ["gpu"],
    ".LogDriver.Name": ["json-file", "local"],
    ".LogDriver.Options": [{"max-size": "1m"}],
    ".MaxFailureRatio": [0.5, 2],
    ".MemoryBytes": [64 << 20, 1024],
    ".Monitor": [SECOND],
    ".Name": ["other"],
    ".NamedResourceSpec.Value": ["first"],
    ".Nameservers[0]": ["10.77.0.1"],
    ".NanoCPUs": [SECOND // 100, 1000],
    ".OS": ["linux", "windows"],
    ".Options[0]": ["timeout:1"],
    ".Pids": [50],
    ".PublishedPort": [8084, 70000],
    ".Runtime": ["container", "wrong"],
    ".Scope": ["swarm"],
    ".Search[0]": ["example.test"],
    ".SizeBytes": [1 << 20],
    ".Soft": [512],
    ".Source": ["v1"],
    ".SpreadDescriptor": ["node.labels.zone", "zone"],
    ".StartInterval": [SECOND],
    ".StartPeriod": [SECOND],
    ".StopGracePeriod": [SECOND, SECOND * 3 // 2],
    ".StopSignal": ["SIGKILL", "15"],
    ".Subnet": ["10.9.2.0/24", "10.9.2.0"],
    ".Sysctls": [{"net.core.somaxconn": "99"}],
    ".TargetPort": [81],
    ".Templating.Name": ["golang", "wrong"],
    ".Test[0]": ["NONE"],
    ".Timeout": [SECOND * 5],
    ".TmpfsOptions.Mode": [0o700],
    ".UID": ["7"],
    ".User": ["65534"],
    ".Window": [SECOND],
    "Mounts[0].Target": ["/data", "relative"],
    "Networks[0].Target": ["n1", "n2"],
}

BY_TYPE: dict[str, list[Any]] = {"boolean": [True], "integer": [1, 2], "object": [{"keep": "1"}]}
EMPTY: dict[str, Any] = {"boolean": False, "integer": 0, "number": 0, "object": {}, "string": ""}

# The rest of the object that a field is in, as an expression of jq. The first beginning of the field's path that matches counts.
SURROUNDINGS = {
    "Mounts[0].BindOptions": '{Type: "bind", Source: "/tmp", Target: "/data"}',
    "Mounts[0].TmpfsOptions": '{Type: "tmpfs", Target: "/data"}',
    "Mounts[0]": '{Type: "volume", Target: "/data"}',
    "Secrets[0]": '{SecretID: $x1, SecretName: "x1", File: {Name: "x1", UID: "0", GID: "0", Mode: 292}}',
    "Configs[0]": '{ConfigID: $k1, ConfigName: "k1", File: {Name: "k1", UID: "0", GID: "0", Mode: 292}}',
    "DiscreteResourceSpec": '{Kind: "gpu", Value: 1}',
    "HealthCheck": f'{{Test: ["CMD", "true"], Interval: {SECOND}}}',
    "Ulimits[0]": '{Name: "nofile", Soft: 1024, Hard: 2048}',
    "Networks[0]": '{Target: "n1"}',
    "Ports[0]": "{TargetPort: 80}",
    "Config[0]": '{Subnet: "10.9.2.0/24"}',
}

LEFT_OUT = [
    # The steps set these themselves.
    r"^\.(Name|Mode\..*|Driver|Ingress|Config(Only|From\..*))$|\.(Secret|Config)(ID|Name)$",
    # The tasks would no longer stay up, or the swarm would change its shape.
    r"\.(Image|Command\[0]|Args\[0]|Subpath|Ulimits\[0]\.Name|Propagation)$",
    r"^\.(Role|CAConfig|EncryptionConfig|Dispatcher|Raft\.\w+Tick)",
    # These need files, plugins, Windows, SELinux or IPv6.
    r"PluginSpec|NetworkAttachmentSpec|CredentialSpec|SELinuxContext|Seccomp\.Profile|Isolation|IPv6|^\.Driver\.|Configs\[0]\.Runtime",
]

FILTERS: dict[str, list[str]] = {
    "dangling": ["maybe"],
    "desired-state": ["running", "Running", "accepted"],
    "driver": ["overlay", "over"],
    "id": ["zzzz"],
    "label": ["keep", "keep=1", "keep="],
    "membership": ["accepted", "pending", "wrong"],
    "mode": ["replicated", "global", "replicated-job", "wrong"],
    "name": ["s", "s1", "S1", "n1", "x", "k1", "work"],
    "names": ["x", "x1", "k1"],
    "node": ["nobody"],
    "node.label": ["zone", "zone=a"],
    "role": ["manager", "Worker", "wrong"],
    "scope": ["swarm", "global", "local"],
    "service": ["s1", "s", "nothing"],
    "type": ["custom", "builtin", "wrong"],
}


class Specification:
    """The file that scripts/build/api-specification writes."""

    def __init__(self, file: Path) -> None:
        self._document = json.loads(file.read_text())

    def changes(self, route: str) -> dict[str, list[str]]:
        """Returns the ways to set each field of a request such as `/services/create`, as filters of jq."""
        body = next(found for found in self._document["paths"][route]["post"]["parameters"] if found["in"] == "body")
        return {
            path: [f"{surroundings(path)}{path} = {json.dumps(value)}" for value in values(path, schema)]
            for path, schema in self._fields("", body["schema"])
            if not any(re.search(pattern, path) for pattern in LEFT_OUT)
        }

    def filters(self, route: str) -> dict[str, list[str]]:
        """Returns the values of each filter of a list such as `/services`."""
        found = next(found for found in self._document["paths"][route]["get"]["parameters"] if found["name"] == "filters")
        return {name: FILTERS[name] for name in re.findall(r"- `([a-z.-]+)=", found["description"])}

    def _fields(self, path: str, schema: Any) -> Iterator[tuple[str, Any]]:
        if "$ref" in schema:
            yield from self._fields(path, self._document["definitions"][schema["$ref"].rpartition("/")[2]])
        elif "allOf" in schema:
            for part in schema["allOf"]:
                yield from (field for field in self._fields(path, part) if field[0] != path)
        elif "properties" in schema:
            for name, inner in schema["properties"].items():
                yield from self._fields(f"{path}.{name}", inner)
        elif "items" in schema:
            yield from self._fields(f"{path}[0]", schema["items"])
        else:
            yield path, schema


def values(path: str, schema: Any) -> list[Any]:
    """Returns values for a field. Unless it is in a list, they include the empty one, which clients in Go leave out and others send."""
    ending = max((ending for ending in VALUES if path.endswith(ending)), key=len, default="")
    found = [*schema["enum"], "wrong"] if "enum" in schema else VALUES.get(ending) or BY_TYPE.get(schema["type"])
    if found is None:
        raise SystemExit(f"differences: the field {path} has no values: add some to {__file__}")
    return found if path.endswith("[0]") else [*found, EMPTY[schema["type"]]]


def surroundings(path: str) -> str:
    for place, rest in SURROUNDINGS.items():
        if (start := path.find(f".{place}.")) >= 0:
            # A mount begins anew, so that it has no options of another type.
            operator = "=" if place.startswith("Mounts") else "//="
            return f"{path[:start]}.{place.partition('.')[0]} {operator} {rest} | "
    return ""
