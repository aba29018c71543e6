"""Looks at a running container from within: its routes, mounts, names and neighbours."""

import ctypes
import errno
import os
import select
import socket
import struct
import time
from collections.abc import Callable, Iterable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import TypeVar

Answer = TypeVar("Answer")
CLONE_NEWNET = 0x40000000


class Inside:
    """A container, by the folder of its first process in /proc."""

    def __init__(self, process: Path) -> None:
        self._process = process

    def environment(self) -> list[str]:
        return sorted(self._process.joinpath("environ").read_text().split("\0"))

    def mounts(self) -> list[str]:
        """Returns the mount points and whether they are writable, without those that every container has."""
        rows = [line.split() for line in self._process.joinpath("mountinfo").read_text().splitlines()]
        return sorted(f"{row[4]} {row[5][:2]}" for row in rows if not row[4].startswith(("/proc", "/sys", "/dev")))

    def file(self, path: str) -> tuple[str, list[str]]:
        """Returns the mode and the owner of a file, and its lines without comments."""
        file = self._process / "root" / path.lstrip("/")
        status = file.stat()
        lines = [" ".join(line.split()) for line in file.read_text().splitlines() if line and not line.startswith("#")]
        return f"{status.st_mode:o} {status.st_uid}:{status.st_gid}", lines

    def routes(self) -> list[tuple[str, str, int]]:
        """Returns the destination and the gateway of each route, and the MTU of its interface."""
        routes = []
        for row in [line.split() for line in self._process.joinpath("net/route").read_text().splitlines()[1:]]:
            mtu = int(self._process.joinpath("root/sys/class/net", row[0], "mtu").read_text())
            destination, gateway = (socket.inet_ntoa(struct.pack("=I", int(field, 16))) for field in row[1:3])
            routes.append((destination, gateway, mtu))
        return routes

    def resolve(self, names: Iterable[str]) -> dict[str, list[str]]:
        """Returns the addresses that the engine's resolver gives for each name."""
        return self._in_network(lambda: {name: ask(name) for name in names})

    def reaches(self, addresses: Iterable[str]) -> set[str]:
        """Returns the addresses that answer a connection to a closed port."""
        return self._in_network(lambda: knock(addresses))

    def _in_network(self, work: Callable[[], Answer]) -> Answer:
        def enter_and_work() -> Answer:
            with self._process.joinpath("ns/net").open() as namespace:
                if ctypes.CDLL(None, use_errno=True).setns(namespace.fileno(), CLONE_NEWNET) != 0:
                    raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))
            return work()

        # Each thread has a namespace of its own, and this one ends.
        with ThreadPoolExecutor(1) as thread:
            return thread.submit(enter_and_work).result()


def accepts(address: str, port: int) -> bool:
    try:
        socket.create_connection((address, port), timeout=3).close()
    except OSError:
        return False
    return True


def ask(name: str) -> list[str]:
    labels = b"".join(bytes([len(label)]) + label.encode() for label in name.split("."))
    query = struct.pack("!6H", 1, 0x0100, 1, 0, 0, 0) + labels + struct.pack("!BHH", 0, 1, 1)
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as client:
        client.settimeout(0.5)
        try:
            client.connect(("127.0.0.11", 53))
            client.send(query)
            response = client.recv(4096)
        except (TimeoutError, ConnectionRefusedError):
            return []
    addresses, place = [], len(query)
    for _ in range(struct.unpack_from("!H", response, 6)[0]):
        place = place + 2 if response[place] >= 0xC0 else response.index(0, place) + 1
        kind, _, _, length = struct.unpack_from("!HHIH", response, place)
        place += 10 + length
        if kind == 1:
            addresses.append(socket.inet_ntoa(response[place - 4 : place]))
    return addresses


def knock(addresses: Iterable[str]) -> set[str]:
    waiting: dict[socket.socket, str] = {}
    answered = set()
    for address in addresses:
        client = socket.socket()
        client.setblocking(False)
        status = client.connect_ex((address, 9))
        if status == errno.EINPROGRESS:
            waiting[client] = address
            continue
        if status == errno.ECONNREFUSED:
            answered.add(address)
        client.close()
    end = time.monotonic() + 0.15
    while waiting and time.monotonic() < end:
        for client in select.select([], list(waiting), [], 0.05)[1]:
            address = waiting.pop(client)
            if client.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR) == errno.ECONNREFUSED:
                answered.add(address)
            client.close()
    for client in waiting:
        client.close()
    return answered
