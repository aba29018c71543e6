"""Follows lessons on the page: two as a student of a class, and each as a careless learner. The tier `course` runs these tests.

FILTER chooses lessons, and SEED the mishaps.
"""

import os
import re
import zlib
from pathlib import Path

import pytest
from learner import CarelessLearner, Learner
from pages import lab, loading, screen, serving
from playwright.sync_api import Page, expect
from witness import Witness

#: Light machines cannot mount NFS.
NEED_VIRTUAL_MACHINES = {"shared-volumes"}
SHIPPED = re.findall(r"^([a-z0-9-]+) +\d", lab("learn", "--language", "en"), re.MULTILINE)
LESSONS = [lesson for lesson in SHIPPED if lesson not in NEED_VIRTUAL_MACHINES]
SEED = int(os.environ.get("SEED") or os.environ.get("SWARMLAB_FIRST_SEED") or 1)


# The tier `lab` checks the exercises of all lessons. These two show that the page takes commands, files and answers.
@pytest.mark.parametrize("lesson", ["first-steps", "stacks"])
def test_a_student_can_do_the_lesson(page: Page, lesson: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    # The sheet with the keys goes into the current folder.
    monkeypatch.chdir(tmp_path)
    port = str(20000 + zlib.crc32(lesson.encode()) % 1000)
    try:
        output = lab("class", "up", lesson, "--students", "1", "--address", "127.0.0.1", "--port", port, "--overcommit", "--light")
        address, key = re.findall(r"(https://\S+) with key (\S+)", output)[0]
        with loading(page):
            page.goto(f"{address}/#{key}")
        Learner(page).follow()
    finally:
        lab("class", "down", lesson)


@pytest.mark.parametrize("lesson", LESSONS)
def test_a_careless_learner_reaches_the_end(page: Page, lesson: str) -> None:
    instance = ["--instance", f"careless-{lesson}"]
    try:
        with serving("learn", "--page", "--no-browser", "--language", "en", "--seed", str(SEED), *instance, lesson) as address:
            page.goto(address)
            CarelessLearner(page, Witness(*instance, lesson), SEED + zlib.crc32(lesson.encode())).follow()
    finally:
        lab("down", *instance, lesson)


@pytest.mark.parametrize("lesson", ["broken"])
def test_a_new_service_is_no_repair(page: Page, lesson: str) -> None:
    instance = ["--instance", "shortcut"]
    try:
        # With this seed, api has an unknown image.
        with serving("learn", "--page", "--no-browser", "--language", "en", "--seed", "2", *instance, lesson) as address:
            page.goto(address)
            learner = Learner(page)
            learner.wait()
            learner.type(
                "manager-1",
                "docker service rm api && docker service create --quiet --name api --network back --mode global "
                "--constraint node.role==worker --env BACKEND=http://db --secret password --env PASSWORD_FILE=/run/secrets/password "
                "swarmlab/shop:2 && curl --silent --retry 30 --fail 127.0.0.1:8080",
            )
            expect(screen(page, "manager-1")).to_contain_text("-books")
            expect(learner.lesson).to_contain_text("New ones are no repair")
    finally:
        lab("down", *instance, lesson)
