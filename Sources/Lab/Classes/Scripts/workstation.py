#!/usr/bin/python3
"""`docker-machine` and `lab` on a student's workstation: asks the host's CommandBroker to run them."""

import json
import os
import socket
import struct
import sys
import time
from pathlib import Path


def ask(program: str, arguments: list[str]) -> int | None:
    """Prints the output of a command, and returns its exit status; None if the host does not take the request."""
    with socket.socket(socket.AF_UNIX) as connection:
        try:
            connection.connect("/tmp/lab.sock")
            key = Path("/tmp/lab.key").read_text()
            request = {"key": key, "program": program, "arguments": arguments, "dockerHost": os.environ.get("DOCKER_HOST")}
            connection.sendall(json.dumps(request).encode() + b"\n")
            response = connection.makefile("rb")
            head = response.read(5)
        except OSError:
            return None
        if not head:
            return None
        while len(head) == 5:
            stream, length = struct.unpack("!BI", head)
            data = response.read(length)
            if stream == 0:
                return data[0]
            os.write(stream, data)
            head = response.read(5)
        return 1


def main() -> int:
    program = "lab" if Path(sys.argv[0]).name == "lab" else "docker-machine"
    arguments = sys.argv[1:]
    if program == "docker-machine" and arguments[:1] == ["ssh"]:
        os.execvp("ssh", arguments)
    # The host opens the connection again after a rewind.
    for _ in range(120):
        if (status := ask(program, arguments)) is not None:
            return status
        time.sleep(0.5)
    print(f"{program}: the host of the class does not answer; try again, or ask the trainer", file=sys.stderr)
    return 1


if __name__ == "__main__":
    try:
        sys.exit(main())
    except (KeyboardInterrupt, BrokenPipeError):
        sys.exit(130)
