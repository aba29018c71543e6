"""The Docker client's configuration directory, `DOCKER_CONFIG`."""

import hashlib
import json
import os
from collections.abc import Mapping
from pathlib import Path
from typing import Any

DEFAULT_SOCKET = "/var/run/docker.sock"


def local_sockets(user: Mapping[str, str]) -> list[str]:
    """Returns the paths at which the user's engines on this host may listen, starting with those that the user has selected."""
    return _selected_sockets(user) + _default_sockets(user)


def image_engine(user: Mapping[str, str]) -> str:
    """Returns the engine that has the user's own images, by the same rules as `ImageEngine` in `lab`."""
    if named := user.get("LAB_IMAGE_ENGINE"):
        return named
    writable = [path for path in _default_sockets(user) if os.access(path, os.W_OK)]
    return f"unix://{next(iter(_selected_sockets(user) + writable), DEFAULT_SOCKET)}"


def copy_without_engines(user: Mapping[str, str], target: Path, current_context: str) -> None:
    """Fills `target` with the user's logins and plugins. It gets no builders, and only the context that `LAB_IMAGE_ENGINE` names."""
    source = _directory(user)
    for entry in source.glob("*"):
        if entry.name not in ("config.json", "contexts", "buildx"):
            (target / entry.name).symlink_to(entry)
    settings = {**_read(source / "config.json"), "currentContext": current_context}
    (target / "config.json").write_text(json.dumps(settings))
    link_context(user, target, image_engine(user))


def link_context(user: Mapping[str, str], target: Path, name: str) -> None:
    """Makes one of the user's contexts available in the configuration directory `target`, if it exists."""
    source = _directory(user)
    # The client does not look for certificates behind a link to a directory.
    for file in filter(Path.is_file, source.glob(f"contexts/*/{_context_id(name)}/**/*")):
        link = target / file.relative_to(source)
        link.parent.mkdir(parents=True, exist_ok=True)
        if not link.is_symlink():
            link.symlink_to(file)


def _selected_sockets(user: Mapping[str, str]) -> list[str]:
    directory = _directory(user)
    name = user.get("DOCKER_CONTEXT") or _read(directory / "config.json").get("currentContext", "")
    context = _read(directory / "contexts/meta" / _context_id(name) / "meta.json")
    addresses = [user.get("DOCKER_HOST", ""), context.get("Endpoints", {}).get("docker", {}).get("Host", "")]
    return [address.removeprefix("unix://") for address in addresses if address.startswith("unix://")]


def _default_sockets(user: Mapping[str, str]) -> list[str]:
    rootless = user.get("XDG_RUNTIME_DIR")
    return [DEFAULT_SOCKET, f"{rootless}/docker.sock"] if rootless else [DEFAULT_SOCKET]


def _directory(user: Mapping[str, str]) -> Path:
    return Path(user.get("DOCKER_CONFIG") or Path.home() / ".docker").absolute()


def _context_id(name: str) -> str:
    return hashlib.sha256(name.encode()).hexdigest()


def _read(file: Path) -> dict[str, Any]:
    """Returns a JSON object. Like the Docker client, it treats a missing or broken file as empty."""
    try:
        content = json.loads(file.read_bytes())
    except (OSError, ValueError):
        return {}
    return content if isinstance(content, dict) else {}
