"""What each node says about its place in the swarm. A node can be stopped, locked, or outside."""

from dataclasses import dataclass
from typing import Any

from swarm import ROLES, StoppedError, Swarm

NO_LEADER = "The swarm does not have a leader"
LOCKED = "Swarm is encrypted and needs to be unlocked"


@dataclass(frozen=True)
class Membership:
    #: For each role: `manager`, `worker`, `stopped`, or another `LocalNodeState`, such as `locked`.
    states: dict[str, str]
    #: The IDs of the nodes that take part in the swarm.
    present: frozenset[str]

    @classmethod
    def of(cls, swarm: Swarm) -> "Membership":
        states, present = {}, set()
        for role in ROLES:
            try:
                info = swarm.get(role, "/info")["Swarm"]
            except StoppedError:
                states[role] = "stopped"
                continue
            states[role] = info["LocalNodeState"]
            if states[role] == "active":
                states[role] = "manager" if info["ControlAvailable"] else "worker"
                present.add(info["NodeID"])
        return cls(states, frozenset(present))

    @property
    def running(self) -> list[str]:
        """The roles of the nodes whose engines run."""
        return [role for role in ROLES if self.states[role] != "stopped"]

    @property
    def facts(self) -> dict[str, set[str]]:
        return {f"node {role} says": {state} for role, state in self.states.items()}

    def is_known_to(self, nodes: list[Any]) -> bool:
        """Returns True if a manager's list of nodes has caught up. That takes up to three heartbeat periods."""
        managers = [node for node in nodes if node.get("ManagerStatus", {}).get("Reachability") == "reachable"]
        return (
            all(node["Status"]["State"] == ("ready" if node["ID"] in self.present else "down") for node in nodes)
            and managers == [node for node in nodes if node["Spec"]["Role"] == "manager"]
            and len(managers) == list(self.states.values()).count("manager")
        )

    def lasting_refusal(self, error: str) -> str | None:
        """Returns the reason in a manager's error, if waiting does not end it. Two managers without a leader are still voting."""
        if LOCKED in error:
            return LOCKED
        return NO_LEADER if NO_LEADER in error and self.states["worker"] != "manager" else None
