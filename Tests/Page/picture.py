"""Takes the picture of the page for the README: the first tutorial, with a service on three machines.

usage: scripts/test/page --picture FILE
"""

import re
import sys

from pages import chromium, serving
from playwright.sync_api import expect


def main(file: str) -> None:
    """Follows the lesson until the service runs, and saves the picture."""
    command = ["learn", "--page", "--no-browser", "--language", "en", "tutorial-3-nodes"]
    with serving(*command) as address, chromium() as browser:
        page = browser.new_page(viewport={"width": 1280, "height": 720}, device_scale_factor=1.5)
        page.goto(address)
        lesson = page.locator("#lesson")
        # Does one exercise after the other until the service has five replicas.
        while page.locator(".task.running").count() < 5:
            button = lesson.get_by_role("button", name=re.compile("^(Do it for me|Next)$"))
            expect(button).to_be_enabled(timeout=300_000)
            title = lesson.locator("h2").inner_text()
            button.click()
            expect(lesson.get_by_text("Done.").or_(lesson.locator("h2").filter(has_not_text=title)).first).to_be_visible(timeout=300_000)
        page.get_by_role("tab", name="master").click()
        page.keyboard.type("clear; docker node ls; docker service ls\n")
        # Enough answers to see that they rotate.
        page.wait_for_timeout(25_000)
        page.screenshot(path=file)


if __name__ == "__main__":
    main(sys.argv[1])
