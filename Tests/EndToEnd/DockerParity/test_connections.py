"""What becomes of TCP connections to a service when its task, node or firewall fails, or when they are idle.

Docker's load balancer needs virtual machines. swarmd runs on light ones.
"""

import socket
import time
from collections.abc import Iterator
from contextlib import closing, contextmanager

import pytest
from harness import eventually
from swarm import ROLES, Swarm, VirtualSwarm

#: The service's published port, and that of a relay on the manager which connects to its virtual address.
PORTS = (7000, 7001)
#: Each task sends the name of its node, and then repeats what it receives. It ignores the stop signal.
SERVICE = """docker service create -q --name echo --mode global --network inner -p 7000:7 --hostname '{{.Node.Hostname}}' \
    --stop-grace-period 30s busybox nc -ll -p 7 -e sh -c 'hostname; exec cat'"""
RELAY = "docker run -d --network inner -p 7001:7 busybox nc -ll -p 7 -e nc echo 7"


class Connection:
    """A connection to a port of a node. It begins without waiting for an answer."""

    def __init__(self, swarm: Swarm, port: int, through: str = "manager") -> None:
        self._socket = socket.socket()
        self._socket.setblocking(False)
        self._socket.connect_ex((swarm.addresses[through], port))

    def close(self) -> None:
        self._socket.close()

    def receive(self, seconds: float = 20) -> str:
        """Returns the task's next text, or else "closed" or "silence"."""
        self._socket.settimeout(seconds)
        try:
            return self._socket.recv(100).decode().strip() or "closed"
        except TimeoutError:
            return "silence"
        except OSError:
            return "closed"

    def state(self) -> str:
        """Returns "open", "closed" or "silence"."""
        self._socket.sendall(b"open\n")
        return self.receive()


def answers(swarm: Swarm) -> set[tuple[int, str]]:
    """Returns the nodes that answer at each port, or the failures."""
    found = set()
    for port in PORTS * 2:
        with closing(Connection(swarm, port)) as connection:
            found.add((port, connection.receive(3)))
    return found


def wait_for_tasks(swarm: Swarm, *nodes: str) -> None:
    eventually(lambda: answers(swarm) == {(port, node) for port in PORTS for node in nodes})


def connect_to_worker(swarm: Swarm) -> list[Connection]:
    """Returns one connection to the worker's task for each port."""
    connections = [connection for port in PORTS * 2 if (connection := Connection(swarm, port)).receive() == "worker"]
    assert [connection.state() for connection in connections] == ["open", "open"]
    return connections


@contextmanager
def worker_cut_off(swarm: Swarm) -> Iterator[None]:
    manager = swarm.addresses["manager"]
    inward = f"chain inward {{ type filter hook input priority 0; ip saddr {manager} drop; }}"
    outward = f"chain outward {{ type filter hook output priority 0; ip daddr {manager} drop; }}"
    swarm.require("worker", f"nft 'table ip cut {{ {inward}; {outward}; }}'")
    try:
        yield
    finally:
        swarm.require("worker", "nft delete table ip cut")


@pytest.fixture(scope="module", params=["swarmd", "engine"])
def machines(request: pytest.FixtureRequest) -> Swarm:
    swarm = VirtualSwarm(3, uses_engine=True) if request.param == "engine" else Swarm(1, uses_engine=False)
    swarm.reset()
    # A node that is cut off keeps its task.
    swarm.require("manager", "docker swarm update --dispatcher-heartbeat 5m")
    swarm.require("manager", f"docker network create -d overlay --attachable inner && {SERVICE} && {RELAY}")
    return swarm


@pytest.fixture
def swarm(machines: Swarm) -> Swarm:
    wait_for_tasks(machines, "manager", "worker")
    return machines


def test_connections_to_a_lost_node_hang(swarm: Swarm) -> None:
    connections = connect_to_worker(swarm)
    with worker_cut_off(swarm):
        wait_for_tasks(swarm, "manager")
        assert [connection.state() for connection in connections] == ["silence", "silence"]


def test_a_task_that_stops_keeps_its_connections(swarm: Swarm) -> None:
    connections = connect_to_worker(swarm)
    swarm.require("manager", "docker node update --availability drain worker")
    try:
        wait_for_tasks(swarm, "manager")
        assert [connection.state() for connection in connections] == ["open", "open"]
    finally:
        swarm.require("manager", "docker node update --availability active worker")


@pytest.mark.parametrize("flush", ["iptables -P FORWARD DROP; iptables -F", "iptables -t nat -F", "nft flush ruleset"])
def test_a_flushed_firewall_closes_published_ports_until_the_engine_restarts(swarm: Swarm, flush: str) -> None:
    def is_open() -> bool:
        with closing(Connection(swarm, PORTS[0], through="worker")) as connection:
            return connection.receive(5) in ROLES

    eventually(is_open)
    try:
        swarm.require("worker", flush)
        # The time for a repair.
        time.sleep(10)
        assert not is_open()
        # The overlay networks still work.
        wait_for_tasks(swarm, *ROLES)
    finally:
        swarm.require("worker", "docker kill $(docker ps -q); systemctl reset-failed; systemctl restart docker")
    eventually(is_open)


def test_a_connection_is_reset_after_15_idle_minutes(swarm: Swarm) -> None:
    used, idle = connect_to_worker(swarm), connect_to_worker(swarm)
    time.sleep(14 * 60)
    assert [connection.state() for connection in used] == ["open", "open"]
    time.sleep(2 * 60)
    assert [connection.state() for connection in used + idle] == ["open", "open", "closed", "closed"]
