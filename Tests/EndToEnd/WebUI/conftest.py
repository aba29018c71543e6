"""A browser for all tests of pages."""

import contextlib
from collections.abc import Iterator

import pytest
from pages import PATIENCE, chromium
from playwright.sync_api import Browser, Page


@pytest.fixture(scope="session")
def browser() -> Iterator[Browser]:
    with chromium() as browser:
        yield browser


@pytest.fixture
def page(browser: Browser) -> Iterator[Page]:
    with new_window(browser) as page:
        yield page


@pytest.fixture
def trainer(browser: Browser) -> Iterator[Page]:
    """A second window. A second tab would hide `page`, and Chromium repeats a cancelled load only in a visible tab."""
    with new_window(browser) as page:
        yield page


@contextlib.contextmanager
def new_window(browser: Browser) -> Iterator[Page]:
    """A browser window of a projector's size. Errors of the page's scripts fail the test."""
    # Pages for other computers have a certificate of the store's authority.
    window = browser.new_context(viewport={"width": 1280, "height": 720}, ignore_https_errors=True)
    window.set_default_timeout(PATIENCE)
    errors: list[str] = []
    window.on("weberror", lambda error: errors.append(str(error.error)))
    yield window.new_page()
    window.close()
    assert not errors
