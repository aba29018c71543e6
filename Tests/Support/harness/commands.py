"""Runs the programs as a user does."""

import subprocess
from collections.abc import Iterator
from contextlib import contextmanager


def sh(script: str, fails: bool = False, timeout: int = 600, status: int | None = None) -> str:
    """Runs a shell script, and returns its output and errors. It has to succeed, unless `fails` or an exit status says otherwise."""
    result = subprocess.run(
        ["bash", "-ec", script], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=timeout, check=False
    )
    is_expected = (result.returncode != 0) == fails if status is None else result.returncode == status
    assert is_expected, f"{script}: exit status {result.returncode}\n{result.stdout}"
    return result.stdout.strip()


def on(machine: str, script: str, fails: bool = False) -> str:
    return sh(f"machine ssh {machine} sh -e <<'SCRIPT'\n{script}\nSCRIPT", fails)


@contextmanager
def dropping(rule: str) -> Iterator[None]:
    """Lets the firewall of the test environment drop packets."""
    sh(f"iptables -I INPUT {rule} -j DROP")
    try:
        yield
    finally:
        sh(f"iptables -D INPUT {rule} -j DROP")
