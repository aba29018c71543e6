"""Programs that the plugin runs on this computer."""

import os
import shlex
import subprocess


class CommandFailed(AssertionError):
    """A command ended with the wrong status, or not in time."""


def run(*command: str, timeout: float = 900) -> str:
    """Runs a program and returns its output."""
    # Each swarm is an instance of its own, and the variable would hide them from `lab ls`.
    environment = os.environ | {"LAB_INSTANCE": ""}
    try:
        done = subprocess.run(
            command, stdin=subprocess.DEVNULL, capture_output=True, errors="replace", env=environment, timeout=timeout, check=False
        )
    except subprocess.TimeoutExpired:
        raise CommandFailed(f"{shlex.join(command)} did not end within {timeout:g} s") from None
    if done.returncode != 0:
        raise CommandFailed(f"{shlex.join(command)} ended with {done.returncode}:\n{done.stdout[-2000:]}{done.stderr[-2000:]}")
    return done.stdout
