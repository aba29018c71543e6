"""Asks git which commit this is, and what it changes."""

import subprocess
from pathlib import Path

from .table import UsageError


def git(root: Path, *arguments: str) -> str:
    done = subprocess.run(["git", *arguments], cwd=root, capture_output=True, text=True, errors="replace", check=False)
    if done.returncode != 0:
        raise UsageError(f"git {' '.join(arguments)} failed: {done.stderr.strip()}")
    return done.stdout.rstrip("\n")


def commit_number(root: Path) -> int:
    """Returns the number of commits, so that consecutive ones take the slices in turn. A shallow clone has only the hash."""
    if git(root, "rev-parse", "--is-shallow-repository") == "true":
        return int(git(root, "rev-parse", "HEAD")[:5], 16)
    return int(git(root, "rev-list", "--count", "HEAD"))


def changed_files(root: Path, base: str) -> list[str]:
    """Returns the files that have changed since this branch left `base`, committed or not. A moved file has both names."""
    try:
        fork = git(root, "merge-base", base, "HEAD")
    except UsageError as error:
        raise UsageError(f"cannot compare with {base}: fetch it, or name another revision with BASE= ({error})") from error
    tracked = git(root, "diff", "-z", "--name-only", "--no-renames", fork)
    new = git(root, "ls-files", "-z", "--others", "--exclude-standard")
    return sorted(file for file in f"{tracked}\0{new}".split("\0") if file)
