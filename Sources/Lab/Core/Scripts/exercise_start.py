"""Saves the swarm's objects and the files in the home directory, and restores them. Runs on a machine.

usage: python3 - save|compare|restore
The exit status is 0 if they are as they were saved.
"""

import http.client
import json
import socket
import sys
from pathlib import Path
from typing import Any

SAVED = Path("/tmp/lab-exercise-start.json")
MAX_BYTES = 1 << 20
#: Services come first, because they use the others.
KINDS = ("services", "networks", "secrets", "configs", "nodes")

Objects = dict[str, dict[str, Any]]


def request(method: str, path: str, body: object = None) -> tuple[bool, bytes]:
    connection = http.client.HTTPConnection("docker")
    connection.sock = socket.socket(socket.AF_UNIX)
    connection.sock.connect("/var/run/docker.sock")
    connection.request(method, path, json.dumps(body) if body else None, {"Content-Type": "application/json"})
    response = connection.getresponse()
    return response.status < 300, response.read()


def objects() -> Objects:
    """Returns the specs by kind and ID. A worker only knows networks."""
    found: Objects = {}
    for kind in KINDS:
        is_listed, text = request("GET", f"/{kind}")
        items = json.loads(text) if is_listed else []
        # The engine creates its gateway's network when it first needs it.
        found[kind] = {item.get("ID") or item["Id"]: item.get("Spec") for item in items if item.get("Name") != "docker_gwbridge"}
    return found


def files() -> dict[str, str]:
    """Returns the content of the files that are not hidden."""
    paths = [path for top in Path().glob("[!.]*") for path in (top, *top.rglob("*")) if path.is_file()]
    if sum(path.stat().st_size for path in paths) > MAX_BYTES:
        sys.exit("the home directory is too large")
    return {str(path): path.read_bytes().hex() for path in paths}


def restore_files(saved: dict[str, str]) -> None:
    present = files()
    for name in present.keys() - saved.keys():
        Path(name).unlink()
    for name, content in saved.items():
        if present.get(name) != content:
            Path(name).write_bytes(bytes.fromhex(content))


def restore_objects(saved: Objects) -> None:
    """Leaves nodes alone, because their tasks would not return."""
    present = objects()
    for service, spec in saved["services"].items():
        if present["services"].get(service, spec) != spec:
            version = json.loads(request("GET", f"/services/{service}")[1])["Version"]["Index"]
            request("POST", f"/services/{service}/update?version={version}", spec)
    for kind in KINDS[:-1]:
        for new in present[kind].keys() - saved[kind].keys():
            request("DELETE", f"/{kind}/{new}")


def main(verb: str) -> bool:
    if verb == "save":
        SAVED.write_text(json.dumps([objects(), files()]))
        return True
    saved = json.loads(SAVED.read_text())
    if verb == "restore":
        restore_objects(saved[0])
        restore_files(saved[1])
    return bool(saved == [objects(), files()])


if __name__ == "__main__":
    sys.exit(0 if main(sys.argv[1]) else 1)
