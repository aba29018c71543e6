"""Reads the output of `docker service logs --timestamps`."""

import re
from datetime import datetime

ENTRY = re.compile(r"(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)\.(\d+)Z (.*)")


def lines_since(start: float, log: str) -> list[str]:
    """Returns the lines that tasks have printed since a Unix time, in the order of their times."""
    entries: list[tuple[float, str]] = []
    for line in log.split("\n"):
        if match := ENTRY.match(line):
            second = datetime.fromisoformat(f"{match[1]}+00:00").timestamp()
            entries.append((second + float(f"0.{match[2]}"), match[3]))
    return [text for time, text in sorted(entries, key=lambda entry: entry[0]) if time >= start]
