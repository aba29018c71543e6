"""Starts labs, their pages and a browser."""

import contextlib
import os
import re
import signal
import subprocess
from collections.abc import Iterator

from playwright.sync_api import Browser, Error, Locator, Page, expect, sync_playwright

# In milliseconds. Busy hosts are slow, and a test that passes does not wait.
PATIENCE = int(os.environ.get("PATIENCE", "90")) * 1000
expect.set_options(timeout=PATIENCE)


def lab(*arguments: str) -> str:
    """Runs a command of `lab` and returns its output."""
    done = subprocess.run(["lab", *arguments], capture_output=True, text=True, timeout=4 * PATIENCE / 1000, check=False)
    assert done.returncode == 0, f"lab {' '.join(arguments)}: {done.stdout}{done.stderr}"
    return done.stdout


@contextlib.contextmanager
def serving(*arguments: str) -> Iterator[str]:
    """Runs a command that serves a page, and yields the page's address."""
    with subprocess.Popen(["lab", *arguments], stdout=subprocess.PIPE, text=True) as server:
        assert server.stdout
        try:
            for line in server.stdout:
                if found := re.search(r"https?://\S+", line):
                    yield found[0]
                    break
            else:
                raise RuntimeError("lab printed no address")
        finally:
            server.send_signal(signal.SIGINT)
            assert server.wait(60) == 0, "Ctrl-C is the usual end"


@contextlib.contextmanager
def chromium() -> Iterator[Browser]:
    with sync_playwright() as playwright:
        # Chromium refuses its sandbox to root.
        browser = playwright.chromium.launch(executable_path="/usr/bin/chromium", args=["--no-sandbox"])
        yield browser
        browser.close()


@contextlib.contextmanager
def loading(page: Page) -> Iterator[None]:
    """Waits for the page that the block loads.

    Chromium cancels the load if a machine starts or stops meanwhile, because that changes the networks of its computer. It then
    shows an error, and tries again.
    """
    with page.expect_event("load", lambda _: page.url.startswith("http")):
        try:
            yield
        except Error as error:
            if "ERR_NETWORK_CHANGED" not in error.message:
                raise


def screen(page: Page, terminal: str) -> Locator:
    return page.locator(f'[data-terminal="{terminal}"] .xterm-rows')
