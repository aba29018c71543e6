"""A lesson on the page, with light machines. The last test leaves the first exercise, at which the others look."""

from collections.abc import Iterator
from pathlib import Path

import pytest
from learner import Learner
from pages import lab, screen, serving
from playwright.sync_api import Locator, Page, expect

# Apart from other labs, whose machines have the same names.
LESSON = ["--instance", "lesson", str(Path(__file__).parent / "lesson.yaml")]


@pytest.fixture(scope="module")
def address() -> Iterator[str]:
    try:
        with serving("learn", "--page", "--no-browser", "--trust", "--light", "--language", "en", *LESSON) as address:
            yield address
    finally:
        lab("down", *LESSON)


@pytest.fixture
def lesson(page: Page, address: str) -> Locator:
    page.goto(address)
    page.get_by_role("button", name="en", exact=True).click()
    lesson = page.locator("#lesson")
    expect(lesson).to_contain_text("with two replicas")
    return lesson


def test_an_exercise_opens_without_a_complaint(page: Page, lesson: Locator) -> None:
    expect(lesson.locator("#state")).to_have_text("Waiting for your solution.")
    Learner(page).type("manager-1", "true")
    expect(lesson.locator("#state")).to_contain_text("There is no service web yet")


def test_a_text_has_pictures_tables_and_folded_sections(lesson: Locator) -> None:
    expect(lesson.get_by_role("img", name="a picture")).to_have_js_property("naturalWidth", 40)
    expect(lesson.locator("th em")).to_have_text("table")
    expect(lesson.get_by_text("echo no command")).to_be_hidden()
    lesson.get_by_role("button", name="Hint").click()
    expect(lesson.locator("aside code")).to_have_text("--replicas 2")


def test_an_option_stays_in_one_line_in_any_column(lesson: Locator) -> None:
    broken_at = """(command) => Array.from({ length: 300 }, (_, index) => 150 + index).filter((width) => {
      command.style.width = `${width}px`;
      getSelection().collapse(command);
      if (!window.find("--publish")) return true;
      return new Set([...getSelection().getRangeAt(0).getClientRects()].map((box) => box.top)).size > 1;
    })"""
    assert lesson.locator(".command pre").evaluate(broken_at) == []


def test_a_text_runs_nothing(page: Page, lesson: Locator) -> None:
    expect(lesson).to_contain_text("A link and <token> are only text")
    expect(lesson.locator("a, script, details button")).to_have_count(0)
    assert "hacked" not in page.title()


def test_the_whole_page_changes_its_language(page: Page, lesson: Locator) -> None:
    expect(page.get_by_role("button", name="Cut the power: worker-1")).to_be_visible()
    Learner(page).type("manager-1", "true")
    page.get_by_role("button", name="fr", exact=True).click()
    expect(lesson).to_contain_text("Il n'y a pas encore de service web")
    expect(page.get_by_role("button", name="Couper le courant: worker-1")).to_be_visible()


def test_the_button_that_destroys_differs_from_the_other_in_french(page: Page, lesson: Locator) -> None:
    page.get_by_role("button", name="fr", exact=True).click()
    lesson.get_by_role("button", name="Revenir", exact=True).click()
    buttons = page.get_by_role("dialog").get_by_role("button")
    expect(buttons).to_have_text(["Annuler", "Revenir en arrière"])
    expect(buttons.last).to_have_class("danger")


def test_a_second_terminal_sees_what_the_editor_has_saved(page: Page, lesson: Locator) -> None:
    lesson.get_by_role("button", name="Edit stack.yml").click()
    expect(page.locator("textarea[aria-label=Editor]")).to_have_value("services:\n")
    expect(page.locator("#editor .yaml-key")).to_have_text("services")
    page.locator("textarea[aria-label=Editor]").fill("é: $(id)")
    page.keyboard.press("Control+s")
    expect(page.locator("#editor")).to_contain_text("Saved manager-1:stack.yml")
    page.get_by_role("button", name="+ Terminal").click()
    expect(screen(page, "manager-1/2")).to_contain_text("$")
    page.keyboard.type("cat stack.yml; [ $COLUMNS -ge 80 ] && echo wide-$((1 + 1))\n")
    expect(screen(page, "manager-1/2")).to_contain_text("wide-2")
    expect(screen(page, "manager-1/2")).to_contain_text("é: $(id)")


def test_the_last_line_of_a_terminal_is_whole_in_any_window(page: Page, lesson: Locator) -> None:
    # Lines are 15 pixels high.
    for height in range(720, 736):
        page.set_viewport_size({"width": 1280, "height": height})
        page.evaluate("new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))")
        expect(screen(page, "manager-1").locator("> div").last).to_be_in_viewport(ratio=1)


def test_a_lesson_can_be_followed_to_its_end(page: Page, lesson: Locator) -> None:
    learner = Learner(page)
    lesson.get_by_role("button", name="Run on manager-1").click()
    expect(lesson).to_contain_text("Done.")
    with page.context.expect_page() as opened:
        page.get_by_role("link", name=":8080").click()
    expect(opened.value.locator("body")).to_contain_text("Hostname:")
    expect(opened.value.locator("body")).not_to_contain_text("lab_service")
    assert opened.value.evaluate("location.origin") != page.evaluate("location.origin")

    learner.button("next").click()
    expect(lesson).to_contain_text("wait for the test")
    expect(learner.button("undo")).to_be_enabled()
    expect(learner.button("skip")).to_be_enabled()
    Path("/run/go").touch()
    expect(lesson).to_contain_text("Read this.")

    page.get_by_role("tab", name="worker-1", exact=True).click()
    learner.button("next").dblclick(delay=120)
    expect(lesson).to_contain_text("Read this, too.")
    learner.button("next").click()
    expect(lesson).to_contain_text("Scale web to one replica")
    expect(page.get_by_role("tab", name="manager-1", exact=True)).to_have_attribute("aria-selected", "true")
    learner.button("solution").click()
    expect(screen(page, "manager-1")).to_contain_text("docker service scale")
    expect(lesson).to_contain_text("Done.")

    addresses = page.locator(".address").all_inner_texts()
    learner.confirm(learner.button("undo"))
    expect(lesson.locator(".state.busy")).to_be_visible()
    learner.wait()
    learner.type("manager-1", "true")
    expect(lesson).to_contain_text("The number of replicas of web is 2, not 1")
    expect(page.locator(".address")).to_have_text(addresses)
    learner.confirm(learner.button("skip"))
    expect(lesson).to_contain_text("This was the last exercise")
    page.get_by_role("button", name="All lessons").click()
    expect(page.locator("#course h2").first).to_contain_text("First steps")
    expect(page.get_by_role("button", name="Begin here: Creating a swarm")).to_be_in_viewport()
    expect(page.locator("#course .card img")).to_have_count(page.locator("#course .card").count())
