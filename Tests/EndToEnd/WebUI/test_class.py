"""A class of two students in Chromium, with light machines."""

import json
import os
import subprocess
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from pages import PATIENCE, loading
from playwright.sync_api import Page, expect

FOLDER = Path(__file__).parent
STORE = Path(os.environ.get("MACHINE_STORAGE_PATH", "~/.docker/machine")).expanduser() / "classes" / "school"


def status() -> dict[str, Any]:
    result: dict[str, Any] = json.loads((STORE / "status.json").read_text())
    return result


def seat(number: int) -> dict[str, Any]:
    result: dict[str, Any] = status()["seats"][number - 1]
    return result


class School:
    """The server of a class, which can crash."""

    def __init__(self) -> None:
        self.server = self.start()

    def start(self) -> subprocess.Popen[bytes]:
        return subprocess.Popen(["lab", "class", "serve", "school"])

    def crash(self) -> None:
        self.server.kill()
        self.server.wait()
        self.server = self.start()


@pytest.fixture
def school() -> Iterator[School]:
    """A class with two students. When its roster disappears, the server removes the labs."""
    STORE.mkdir(parents=True)
    roster = {
        "name": "school",
        "lab": str(FOLDER / "class.yaml"),
        "students": [
            {"number": 1, "name": "Ada <b>", "key": "adak7m29", "finishedSteps": 0},
            {"number": 2, "name": "Linus", "key": "linx4p83", "finishedSteps": 1},
        ],
        "trainerKey": "trainerkey",
        "isLight": True,
        "language": "en",
        "address": "127.0.0.1",
        "port": 8443,
        "elsewhere": {},
    }
    (STORE / "roster.json").write_text(json.dumps(roster))
    school = School()
    try:
        yield school
    finally:
        (STORE / "roster.json").unlink()
        assert school.server.wait(120) == 0
    assert not STORE.exists()


def test_a_class_learns_and_its_trainer_helps(page: Page, trainer: Page, school: School) -> None:
    deadline = time.monotonic() + PATIENCE / 1000
    while not (STORE / "status.json").exists() or not status()["address"] or not status()["localPort"]:
        assert time.monotonic() < deadline, "the server does not start"
        time.sleep(0.1)
    # Browsers cancel requests while machines start, because that changes the networks of their computer.
    page.route("**/marked.js", lambda route: route.abort("internetdisconnected"), times=1)
    # A key from a printed sheet.
    with loading(page):
        page.goto("https://127.0.0.1:8443/")
    page.get_by_label("Your key").fill("wrong")
    page.get_by_role("button", name="Enter").click()
    expect(page.locator("#entrance")).to_contain_text("does not know the key “wrong”")
    page.get_by_label("Your key").fill("ADAK-7M29 ")
    page.get_by_role("button", name="Enter").click()
    lesson = page.locator("#lesson")
    expect(lesson).to_contain_text("Write a file")
    with loading(page):
        page.reload()
    expect(lesson).to_contain_text("Write a file")

    with loading(trainer):
        trainer.goto(f"http://127.0.0.1:{status()['localPort']}/class.html#trainerkey")
    ada, linus = (trainer.locator(".student").nth(index) for index in (0, 1))
    expect(ada).to_contain_text("Ada <b>")
    expect(ada).to_contain_text("1/2 Write a file")
    expect(ada).to_contain_text("There is no file done yet")
    page.get_by_role("button", name="I need help").click()
    expect(ada).to_contain_text("needs help")
    with trainer.expect_download() as download:
        trainer.get_by_role("button", name="Save as CSV").click()
    assert '1,"Ada <b>",0,2,' in Path(download.value.path()).read_text(encoding="utf-8-sig")

    with trainer.context.expect_page() as opened:
        ada.get_by_role("link", name="Open").click()
    follower = opened.value
    expect(page.locator("#seat")).to_contain_text("The trainer is watching")
    screen = '[data-terminal="one"] .xterm-rows'
    expect(follower.locator(screen)).to_contain_text("$")
    follower.locator('[data-terminal="one"]').click()
    follower.keyboard.type("echo not-$((1 + 1))-allowed\n")
    follower.get_by_role("button", name="Ask to type").click()
    page.get_by_role("button", name="Allow").click()
    expect(follower.locator("#seat")).to_contain_text("You may type")
    follower.locator('[data-terminal="one"]').click()
    follower.keyboard.type("echo help-$((1 + 1))-ada; touch done; python3 -m http.server\n")
    expect(page.locator(screen)).to_contain_text("help-2-ada")
    expect(page.locator(screen)).not_to_contain_text("not-")
    expect(lesson).to_contain_text("Done.")
    page.get_by_role("button", name="End").click()
    expect(follower.get_by_role("button", name="Ask to type")).to_be_visible()
    lesson.get_by_role("button", name="Next").click()
    expect(ada).to_contain_text("2/2 Read")
    expect(ada).not_to_contain_text("needs help")
    expect(page.locator(screen)).to_contain_text("Serving HTTP")
    with page.context.expect_page() as service:
        lesson.get_by_role("link", name="your folder").click()
    expect(service.value.get_by_role("link", name="done")).to_be_visible()
    assert service.value.url == "https://127.0.0.1:9443/"
    service.value.close()
    # The student's own shell reaches the lab, and nothing else of the host.
    lesson.get_by_role("button", name="Run on").click()
    own = page.locator('[data-terminal="host"] .xterm-rows')
    expect(own).to_contain_text("engine-one")
    expect(own).to_contain_text("in a class, docker-machine create has these options")
    expect(follower.get_by_role("tab", name="this computer")).to_have_attribute("aria-selected", "true")
    # The advice of a command is allowed there, too.
    page.locator('[data-terminal="host"]').click()
    page.keyboard.type("$(lab fault pause one --process docker | sed -n 's/.*or with: //p' | grep . || echo false); echo healed=$?\n")
    expect(own).to_contain_text("healed=0")
    # This student had finished the first exercise on another host.
    expect(linus).to_contain_text("2/2 Read")

    # Nothing is lost in a crash.
    before = seat(1)
    school.crash()
    expect(page.locator("#notice")).to_contain_text("connection to Swarmlab is lost")
    expect(page.locator("#notice")).not_to_contain_text("lost")
    expect(lesson).to_contain_text("The file is empty.")
    expect(ada).to_contain_text("2/2 Read")
    assert seat(1)["since"] == before["since"]

    ada.get_by_role("button", name="Reset").click()
    expect(trainer.get_by_role("dialog")).to_contain_text("Everything done in it is lost")
    trainer.get_by_role("dialog").get_by_role("button", name="Reset").click()
    expect(ada).to_contain_text("1/2 Write a file")
    expect(lesson).to_contain_text("Write a file")
    expect(linus).to_contain_text("2/2 Read")
