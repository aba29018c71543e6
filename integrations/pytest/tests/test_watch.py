"""Tests of a watch, with a server on this computer."""

import math
import socketserver
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

import pytest
from pytest_swarmlab import CommandFailed, Watch, watch

NO_HTTP, BAD_GATEWAY, OK = b"no HTTP\r\n", b"HTTP/1.0 502 Bad Gateway\r\n\r\n", b"HTTP/1.0 200 OK\r\n\r\nweb.1"


def watched(answer: Callable[[int, bytes], bytes], *, host: str | None = None) -> Watch:
    """Watches a server for at least three requests. `answer` gets the number of a request and its text."""
    requests: list[bytes] = []

    class Handler(socketserver.StreamRequestHandler):
        def handle(self) -> None:
            requests.append(b"\n".join(iter(lambda: self.rfile.readline().strip(), b"")))
            self.wfile.write(answer(len(requests), requests[-1]))

    with socketserver.TCPServer(("127.0.0.1", 0), Handler) as server, ThreadPoolExecutor() as threads:
        threads.submit(server.serve_forever, 0.01)
        try:
            with Watch(f"http://127.0.0.1:{server.server_address[1]}/", every=0.01, timeout=60, host=host) as seen:
                end = time.monotonic() + 60
                while len(seen.answers) < 3 and time.monotonic() < end:
                    time.sleep(0.01)
        finally:
            server.shutdown()
    return seen


def test_a_broken_answer_is_an_outage_and_the_watch_goes_on() -> None:
    seen = watched(lambda number, _: {1: NO_HTTP, 2: BAD_GATEWAY}.get(number, OK))
    assert [answer.status for answer in seen.answers[:3]] == [None, 502, 200]
    assert seen.answers[2].text == "web.1"
    assert 0 < seen.longest_outage < math.inf
    assert seen.failures == seen.answers[:2]


def test_an_outage_that_does_not_end_is_infinite(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(watch, "PATIENCE", 0.1)
    assert watched(lambda number, _: OK if number == 1 else NO_HTTP).longest_outage == math.inf


def test_a_status_of_500_is_no_answer() -> None:
    assert watched(lambda number, _: BAD_GATEWAY if number == 1 else OK).longest_outage > 0


@pytest.mark.parametrize("answer", [NO_HTTP, BAD_GATEWAY, b"HTTP/1.0 404 Not Found\r\n\r\n"])
def test_a_watch_that_never_sees_the_service_fails(answer: bytes) -> None:
    with pytest.raises(CommandFailed, match="check the address"):
        watched(lambda *_: answer)


def test_a_watch_can_name_a_host() -> None:
    assert not watched(lambda _, request: OK if b"Host: shop.test" in request else NO_HTTP, host="shop.test").failures


def test_an_address_without_a_scheme_is_refused() -> None:
    with pytest.raises(ValueError, match="http://"):
        Watch("127.0.0.1/")
