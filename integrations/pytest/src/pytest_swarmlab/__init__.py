"""Tests on a real Docker Swarm."""

from .commands import CommandFailed
from .machine import Machine
from .swarm import Swarm
from .task import Task
from .watch import Answer, Watch
from .writes import Writes

__all__ = ["Answer", "CommandFailed", "Machine", "Swarm", "Task", "Watch", "Writes"]
