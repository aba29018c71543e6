"""Records who answers at an address."""

import http.client
import math
import threading
import time
import urllib.error
import urllib.request
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from types import TracebackType
from typing import Self

from .commands import CommandFailed

PATIENCE = 10.0
"""Seconds for which a watch goes on after its block, to see the end of an outage."""

# A failure points at the line of the test.
__tracebackhide__ = True


@dataclass(frozen=True)
class Answer:
    """The result of one request."""

    #: Seconds since the beginning.
    time: float
    #: None if nobody answered.
    text: str | None
    #: The HTTP status; None if nobody answered.
    status: int | None = None


class Watch:
    """Asks an address again and again while its block runs, with a new connection each time.

    A status from 500 is an outage, too. `host` replaces the header Host, for a proxy that routes by names.
    """

    def __init__(self, url: str, every: float = 0.1, timeout: float = 1, *, host: str | None = None) -> None:
        if not url.startswith(("http://", "https://")):
            raise ValueError(f"cannot watch {url!r}: begin the address with http:// or https://")
        self.url = url
        self.answers: list[Answer] = []
        self._request = urllib.request.Request(url, headers={"Host": host} if host else {})
        self._every = every
        self._timeout = timeout
        self._start = time.monotonic()
        self._is_over = threading.Event()
        self._thread = ThreadPoolExecutor(1, thread_name_prefix="swarmlab-watch")
        # Proxies do not reach the machines.
        self._opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))

    def __enter__(self) -> Self:
        self._start = time.monotonic()
        self._requests = self._thread.submit(self._run)
        return self

    def __exit__(self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None) -> None:
        self._is_over.set()
        self._thread.shutdown()
        # A watch that has failed must not look like one without an outage.
        self._requests.result()
        if error is not None:
            return
        statuses = sorted({answer.status for answer in self.answers if answer.status})
        if not statuses or statuses[0] >= 400:
            got = f"only the statuses {statuses}" if statuses else "no answer"
            raise CommandFailed(f"{len(self.answers)} requests to {self.url} got {got}: check the address, and wait for the service first")
        end = time.monotonic() + PATIENCE
        while self._is_failure(self.answers[-1]) and time.monotonic() < end:
            time.sleep(self._every)
            self.answers.append(self._ask())

    @property
    def failures(self) -> list[Answer]:
        """The requests that count as an outage."""
        return [answer for answer in self.answers if self._is_failure(answer)]

    @property
    def longest_outage(self) -> float:
        """The longest time in seconds from a failed request to the next answer. Infinite if an outage has not ended."""
        longest = 0.0
        start: float | None = None
        for answer in self.answers:
            if self._is_failure(answer):
                start = answer.time if start is None else start
            elif start is not None:
                longest = max(longest, answer.time - start)
                start = None
        return longest if start is None and self.answers else math.inf

    @staticmethod
    def _is_failure(answer: Answer) -> bool:
        return answer.status is None or answer.status >= 500

    def _run(self) -> None:
        self.answers.append(self._ask())
        while not self._is_over.wait(self._every):
            self.answers.append(self._ask())

    def _ask(self) -> Answer:
        asked = time.monotonic()
        try:
            with self._opener.open(self._request, timeout=self._timeout) as response:
                text, status = response.read(65_536).decode(errors="replace"), response.status
        except urllib.error.HTTPError as error:
            text, status = str(error), error.code
        except (OSError, http.client.HTTPException):
            return Answer(asked - self._start, None)
        return Answer(time.monotonic() - self._start, text, status)
