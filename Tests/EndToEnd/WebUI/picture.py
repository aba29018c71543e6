"""Takes the picture of the page for the README: the first exercise of the lesson about updates.

usage: scripts/test/page --picture FILE
"""

import sys

from learner import Learner
from pages import chromium, lab, serving
from playwright.sync_api import expect


def main(file: str) -> None:
    """Waits until the service answers, and saves the picture."""
    try:
        with serving("learn", "--page", "--no-browser", "--language", "en", "updates") as address, chromium() as browser:
            page = browser.new_page(viewport={"width": 1280, "height": 720}, device_scale_factor=1.5)
            page.goto(address)
            expect(page.locator(".task.running")).to_have_count(2)
            Learner(page).type("manager-1", "clear; docker node ls; docker service ls; curl manager-1:8080; curl manager-1:8080")
            # Enough answers to see that they rotate.
            page.wait_for_timeout(25_000)
            expect(page.locator(".strip .silence")).to_have_count(0)
            page.screenshot(path=file)
    finally:
        lab("down", "updates")


if __name__ == "__main__":
    main(sys.argv[1])
