"""Waits for conditions."""

import time
from collections.abc import Callable


def eventually(condition: Callable[[], object], seconds: float = 300) -> None:
    """Fails unless the condition becomes true in time. Busy hosts are slow, and a test that passes does not wait."""
    deadline = time.monotonic() + seconds
    while not condition():
        assert time.monotonic() < deadline, f"the condition did not become true within {seconds:.0f} s"
        time.sleep(0.2)
