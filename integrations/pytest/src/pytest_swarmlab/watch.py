"""Records who answers at an address."""

import http.client
import threading
import time
import urllib.error
import urllib.request
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from types import TracebackType
from typing import Self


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
    """Asks an address again and again while its block runs, with a new connection each time."""

    def __init__(self, url: str, every: float = 0.1, timeout: float = 1) -> None:
        if not url.startswith(("http://", "https://")):
            raise ValueError(f"cannot watch {url!r}: begin the address with http:// or https://")
        self.url = url
        self.answers: list[Answer] = []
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

    @property
    def longest_outage(self) -> float:
        """The longest time in seconds from a request without an answer to the next answer."""
        longest = 0.0
        start: float | None = None
        for answer in self.answers:
            if answer.text is None:
                start = answer.time if start is None else start
            elif start is not None:
                longest = max(longest, answer.time - start)
                start = None
        return longest if start is None else max(longest, self.answers[-1].time - start, self._every)

    def _run(self) -> None:
        self.answers.append(self._ask())
        while not self._is_over.wait(self._every):
            self.answers.append(self._ask())

    def _ask(self) -> Answer:
        asked = time.monotonic()
        try:
            with self._opener.open(self.url, timeout=self._timeout) as response:
                text, status = response.read(65_536).decode(errors="replace"), response.status
        except urllib.error.HTTPError as error:
            text, status = str(error), error.code
        except (OSError, http.client.HTTPException):
            return Answer(asked - self._start, None)
        return Answer(time.monotonic() - self._start, text, status)
