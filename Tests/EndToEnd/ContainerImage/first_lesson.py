"""first_lesson.py ADDRESS: finishes the first lesson of the course at an address, in a browser."""

import sys
import time

from learner import Learner
from pages import chromium
from playwright.sync_api import Page


def begin(page: Page, address: str) -> Learner:
    """Opens the first lesson, or returns to it, and waits for its exercise."""
    page.goto(address)
    page.locator(".card .actions button").first.click()
    learner = Learner(page)
    learner.wait()
    return learner


if __name__ == "__main__":
    with chromium() as browser:
        start = time.monotonic()
        learner = begin(browser.new_page(viewport={"width": 1280, "height": 720}), sys.argv[1])
        print(f"The first exercise is ready after {time.monotonic() - start:.0f} s", flush=True)
        learner.follow()
        print(f"The first lesson is finished after {time.monotonic() - start:.0f} s")
