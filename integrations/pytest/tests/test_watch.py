"""Tests of a watch, with a server on this computer."""

import socketserver
import time
from concurrent.futures import ThreadPoolExecutor

import pytest
from pytest_swarmlab import Watch


def test_a_broken_answer_is_an_outage_and_the_watch_goes_on() -> None:
    answers = [b"no HTTP\r\n", b"HTTP/1.0 502 Bad Gateway\r\n\r\n"]

    class Handler(socketserver.StreamRequestHandler):
        def handle(self) -> None:
            while self.rfile.readline().strip():
                pass
            self.wfile.write(answers.pop(0) if answers else b"HTTP/1.0 200 OK\r\n\r\nweb.1")

    with socketserver.TCPServer(("127.0.0.1", 0), Handler) as server, ThreadPoolExecutor() as threads:
        threads.submit(server.serve_forever)
        try:
            with Watch(f"http://127.0.0.1:{server.server_address[1]}/", every=0.01, timeout=60) as seen:
                end = time.monotonic() + 60
                while len(seen.answers) < 3 and time.monotonic() < end:
                    time.sleep(0.01)
        finally:
            server.shutdown()
    assert [answer.status for answer in seen.answers[:3]] == [None, 502, 200]
    assert seen.answers[2].text == "web.1"
    assert seen.longest_outage > 0


def test_an_address_without_a_scheme_is_refused() -> None:
    with pytest.raises(ValueError, match="http://"):
        Watch("127.0.0.1/")
