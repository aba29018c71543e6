"""A mock of everything that a lab must not touch: an office with its servers, a port of the host, and a server on the internet."""

import ctypes
import os
import socket
import struct
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from functools import partial
from typing import TypeVar

from harness import sh

OFFICE, HOST, INTERNET = "198.51.100.10", "198.51.100.1", "203.0.113.10"
NAMES = {"db.office.example": OFFICE, "mail.office.example": OFFICE, "registry.office.example": OFFICE, "api.public.example": INTERNET}
ENGINE, DATABASE, MAIL, CACHE = 2375, 5432, 25, 6379
CLONE_NEWNET = 0x40000000
Result = TypeVar("Result")


def inside(namespace: str, create: Callable[[], Result]) -> Result:
    """Creates a socket in another network namespace, where it stays."""
    library = ctypes.CDLL(None, use_errno=True)
    own, other = (os.open(path, os.O_RDONLY) for path in ("/proc/thread-self/ns/net", f"/run/netns/{namespace}"))
    assert library.setns(other, CLONE_NEWNET) == 0
    try:
        return create()
    finally:
        assert library.setns(own, CLONE_NEWNET) == 0
        os.close(own)
        os.close(other)


class Production:
    """Records each IPv4 packet that reaches the office or the internet, and each connection to the port of the host."""

    def __init__(self) -> None:
        #: As ADDRESS:PORT, or with the number of another protocol than TCP and UDP.
        self.arrivals: set[str] = set()
        self.questions: set[str] = set()
        for namespace in ("office", "internet"):
            self._start(self._capture, inside(namespace, lambda: socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM, socket.htons(0x0800))))
        for port in (ENGINE, DATABASE, MAIL):
            self._start(self._greet, inside("office", partial(socket.create_server, (OFFICE, port))))
        self._start(self._greet, inside("internet", lambda: socket.create_server((INTERNET, 443))))
        self._start(self._greet, socket.create_server(("0.0.0.0", CACHE)))
        names = inside("office", lambda: socket.socket(type=socket.SOCK_DGRAM))
        names.bind((OFFICE, 53))
        self._start(self._resolve, names)

    def take(self) -> set[str]:
        """Returns the arrivals since the last call."""
        arrivals, self.arrivals, self.questions = self.arrivals, set(), set()
        return arrivals

    @staticmethod
    def _start(serve: Callable[[socket.socket], None], server: socket.socket) -> None:
        threading.Thread(target=serve, args=[server], daemon=True).start()

    def _capture(self, tap: socket.socket) -> None:
        with suppress(OSError):
            while packet := tap.recvfrom(100):
                data, (_, _, kind, _, _) = packet
                # The end of a connection from the host to a removed machine follows the default route.
                if kind == socket.PACKET_HOST and socket.inet_ntoa(data[16:20]) in (OFFICE, INTERNET):
                    port = struct.unpack_from("!H", data, (data[0] & 15) * 4 + 2)[0] if data[9] in (6, 17) else f"protocol {data[9]}"
                    self.arrivals.add(f"{socket.inet_ntoa(data[16:20])}:{port}")

    def _greet(self, server: socket.socket) -> None:
        while connection := server.accept()[0]:
            if connection.getsockname()[1] == CACHE:
                self.arrivals.add(f"host:{CACHE}")
            with connection, suppress(OSError):
                connection.sendall(b"production\n")

    def _resolve(self, server: socket.socket) -> None:
        while message := server.recvfrom(512):
            query, client = message
            end = query.index(0, 12)
            name = "".join(chr(byte) if byte > 32 else "." for byte in query[13:end]).lower()
            self.questions.add(name)
            has_answer = name in NAMES and query[end + 2] == 1
            answer = struct.pack("!HHHIH", 0xC00C, 1, 1, 0, 4) + socket.inet_aton(NAMES[name]) if has_answer else b""
            header = query[:2] + struct.pack("!HHHHH", 0x8180 if name in NAMES else 0x8183, 1, has_answer, 0, 0)
            server.sendto(header + query[12 : end + 5] + answer, client)


@contextmanager
def running() -> Iterator[Production]:
    """Connects the test environment to the office, whose name server it asks, and by its default route to the internet."""
    assert os.environ.get("SWARMLAB_BED_FILES"), "this needs a test environment"
    sh(f"""
        ip netns add office && ip link add lan0 type veth peer name eth0 netns office
        ip address add {HOST}/24 dev lan0 && ip link set lan0 up
        ip -n office address add {OFFICE}/24 dev eth0 && ip -n office link set eth0 up && ip -n office route add default via {HOST}
        ip netns add internet && ip link add wan0 type veth peer name eth0 netns internet
        ip address add 100.64.0.1/30 dev wan0 && ip link set wan0 up
        ip -n internet address add 100.64.0.2/30 dev eth0 && ip -n internet address add {INTERNET} dev eth0
        ip -n internet link set eth0 up && ip route add default via 100.64.0.2
        cp /etc/resolv.conf /run/resolv.conf.before && echo nameserver {OFFICE} >>/etc/resolv.conf
        """)
    try:
        yield Production()
    finally:
        sh("cat /run/resolv.conf.before >/etc/resolv.conf; ip link del lan0; ip link del wan0; ip netns del office; ip netns del internet")
