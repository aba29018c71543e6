"""An exam of two students in Chromium, with light machines."""

import csv
import io
import re
import time
from pathlib import Path

import pytest
from learner import Learner
from pages import lab, loading, screen, serving
from playwright.sync_api import Page, expect

FOLDER = Path(__file__).parent


def rows(text: str) -> list[list[str]]:
    """Returns the points and marks of each student."""
    table = list(csv.reader(io.StringIO(text)))
    return [row[table[0].index("points") :] for row in table]


def begin(page: Page) -> Learner:
    expect(page.locator("#entrance")).to_contain_text("Your first click counts")
    expect(page.locator("#lesson")).to_be_hidden()
    page.get_by_role("button", name="Begin the exam").click()
    return Learner(page)


def test_a_student_who_does_the_work_and_closes_the_page_has_the_point(page: Page, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    options = ["--name", "closed", "--address", "127.0.0.1", "--port", "8445", "--overcommit", "--light", "--language", "en"]
    try:
        address, key = re.findall(r"(https://\S+) with key (\S+)", lab("class", "up", "--exam", f"{FOLDER}/exam.yaml:2", *options))[0]
        with loading(page):
            page.goto(f"{address}/#{key}")
        # The page counts as open for ten more seconds.
        begin(page).type("one", "echo started-$((1 + 1)); sleep 15; cp number copy")
        expect(screen(page, "one")).to_contain_text("started-2")
        page.close()
        time.sleep(17)
    finally:
        lab("class", "down", "closed")
    assert rows(Path("closed-results.csv").read_text(encoding="utf-8-sig"))[1][:2] == ["1", "1"]


def test_an_exam_gives_points_for_what_a_student_did_alone(
    page: Page, trainer: Page, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(tmp_path)
    sections = [f"{FOLDER}/exam.yaml:2-4", f"{FOLDER}/puzzles.yaml", f"{FOLDER}/puzzles.yaml"]
    options = ["--students", "Ada,Bob", "--address", "127.0.0.1", "--port", "8444", "--overcommit", "--light", "--language", "en"]
    try:
        address, key = re.findall(r"\(Ada\) can begin at (https://\S+) with key (\S+)", lab("class", "up", "--exam", *sections, *options))[
            0
        ]
        with serving("class", "open", "--no-browser", "exam") as overview:
            with loading(page):
                page.goto(f"{address}/#{key}")
            ada = begin(page)
            expect(ada.lesson).to_contain_text(re.compile(r"Write \d+ into copy\.\s*Waiting for your solution"))
            expect(ada.lesson.locator("menu button")).to_have_text(["Postpone", "Undo", "Next"])
            page.get_by_role("button", name="fr", exact=True).click()
            expect(ada.lesson).to_contain_text("Écrivez")
            with loading(trainer):
                trainer.goto(overview)
            expect(trainer.locator(".student").first).to_contain_text(re.compile("1/5 Copy.*There is no copy"))
            with trainer.context.expect_page() as opened:
                trainer.get_by_role("link", name="Open: 1 Ada").click()
            expect(opened.value.locator("#lesson")).to_contain_text(re.compile("Exercise 1 of 3.*Write", re.DOTALL))
            expect(ada.lesson).to_contain_text("Écrivez")
            opened.value.close()

            ada.type("one", "cp number copy")
            expect(trainer.locator("#results tr").nth(1)).to_contain_text("1/5")
            ada.go_on()
            ada.lesson.get_by_role("button", name="Wrong").click()
            expect(ada.lesson).to_contain_text("pas de point")
            expect(ada.lesson.get_by_role("button", name="Right")).to_be_disabled()
            ada.go_on()
            ada.confirm(ada.enabled("skip"))
            puzzles = []
            for section in (2, 3):
                expect(page.locator("#seat")).to_contain_text(f"partie {section} sur 3")
                expect(ada.lesson).to_contain_text("Puzzle")
                puzzles.append(ada.lesson.locator("h2").inner_text())
                ada.type("one", "rm *")
                ada.enabled("next").click()
            assert sorted(puzzles) == ["Puzzle a", "Puzzle b"]
            marks = trainer.locator("#results tr").nth(1).locator("td")
            expect(marks).to_have_text(["3/5", "0", "✓", "✗", "·", "✓", "✓"])
            expect(ada.lesson.locator(".marks td:nth-child(2)")).to_contain_text(["✓", "✗", "·", "✓", "✓"])

            ada.confirm(ada.lesson.get_by_role("button", name="Y aller"))
            expect(ada.lesson.locator("h2")).to_have_text("Remove the copy")
            ada.type("one", "rm copy")
            expect(marks).to_have_text(["4/5", "0", "✓", "✗", "✓", "✓", "✓"])
            with trainer.expect_download() as download:
                trainer.get_by_role("button", name="Save as CSV").click()
            from_page = rows(Path(download.value.path()).read_text(encoding="utf-8-sig"))
        assert re.search(r"Ada +4/5 +0 +passed +wrong +passed +passed +passed", lab("class", "ls", "exam"))
    finally:
        lab("class", "down", "exam")
    saved = rows(Path("exam-results.csv").read_text(encoding="utf-8-sig"))
    assert saved == from_page
    assert [row[:6] for row in saved[1:]] == [["4", "1", "0", "1", "1", "1"], ["0", "", "", "", "", ""]]
    assert saved[1][6] != saved[2][6], "the students have the same seeds"
