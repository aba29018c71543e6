"""A learner at the page of a lesson, who may be careless."""

import random
import re
import time

from pages import PATIENCE, screen
from playwright.sync_api import Locator, Page, expect
from playwright.sync_api import TimeoutError as BrowserTimeout
from witness import Witness

# Words of the test runner, and variables without a value.
JARGON = re.compile(r"expected |exit status|\$\{")
#: The mishaps that must not get in the way of a later exercise.
HARMLESS = ["dcoker service ls", "double click", "other order"]
MISHAPS = [
    "docker swarm init",
    "docker swarm leave --force",
    "docker service create --detach --name extra --publish 80:80 --publish 8080:80 swarmlab/shop:1",
    "docker service rm $(docker service ls --quiet)",
    "docker network create --driver overlay extra; echo extra | docker secret create extra -",
    "power",
    "reboot",
    *HARMLESS,
]


class Learner:
    """Does each exercise with the solution that the page types."""

    def __init__(self, page: Page) -> None:
        self.page = page
        self.lesson = page.locator("#lesson")
        self.done = self.lesson.locator(".state.done")
        self.end = self.lesson.get_by_role("heading", name=re.compile("last exercise|dernier exercice"))

    def button(self, command: str) -> Locator:
        return self.lesson.locator(f'[data-command="{command}"]')

    def enabled(self, command: str) -> Locator:
        return self.lesson.locator(f'[data-command="{command}"]:enabled')

    def confirm(self, button: Locator) -> None:
        button.click()
        self.page.get_by_role("dialog").get_by_role("button").last.click()

    def type(self, machine: str, command: str) -> None:
        self.page.get_by_role("tab", name=machine, exact=True).click()
        expect(screen(self.page, machine)).to_contain_text("$")
        self.page.keyboard.type(command + "\n")

    def wait(self, timeout: float = 5 * PATIENCE) -> bool:
        """Waits for an exercise. Returns false at the end of the lesson."""
        self.enabled("solution").or_(self.enabled("next")).or_(self.end).first.wait_for(timeout=timeout)
        return not self.end.count()

    def solve(self, timeout: float = 3 * PATIENCE) -> None:
        if self.lesson.locator(".answers").count():
            for answer in self.lesson.locator(".answers button").all():
                answer.click()
                expect(answer).to_have_class(re.compile("right|wrong"))
                if self.done.count():
                    break
        elif self.enabled("solution").count():
            self.button("solution").click()
        try:
            self.enabled("next").wait_for(timeout=timeout)
        except BrowserTimeout as error:
            error.add_note("The page shows:\n" + self.page.locator("body").inner_text())
            raise

    def go_on(self) -> None:
        title = self.lesson.locator("h2").inner_text()
        print(time.strftime("%X"), "done:", title)
        self.button("next").click()
        expect(self.lesson.locator("h2")).not_to_have_text(title)

    def follow(self) -> None:
        while self.wait():
            self.solve()
            self.go_on()


class CarelessLearner(Learner):
    """Also has mishaps, which a seed chooses. After each, the page has to say something true and to offer a way on."""

    def __init__(self, page: Page, witness: Witness, seed: int, mishaps: int = 2) -> None:
        super().__init__(page)
        self.witness = witness
        self.random = random.Random(seed)
        self.mishaps = mishaps
        #: The exercises whose harmful mishaps no undo has taken back.
        self.spoiled: set[int] = set()

    def follow(self) -> None:
        self.wait()
        count = max(1, self.lesson.locator(".dots li").count())
        unlucky = set(self.random.sample(range(count), min(count, self.mishaps)))
        for number in range(10 * count):
            if not self.wait_or_undo():
                return
            if number in unlucky:
                self.stumble()
                if not self.wait_or_undo():
                    return
            try:
                self.solve(timeout=PATIENCE / 2)
            except BrowserTimeout:
                self.expect_a_way_on()
                self.undo_and_solve()
            self.go_on()
        raise AssertionError("the lesson does not end")

    def undo_and_solve(self) -> None:
        """An undo keeps the mishaps of earlier exercises. If they are in the way, the learner goes back further."""
        self.undo()
        try:
            self.solve()
        except BrowserTimeout:
            if not self.spoiled:
                raise
            self.expect_a_way_on()
            self.undo(min(self.spoiled))
            self.solve()

    def exercise(self) -> int:
        """Returns the index of the present exercise."""
        return self.lesson.locator(".dots li:has(~ li .here)").count()

    def wait_or_undo(self) -> bool:
        try:
            return self.wait(timeout=PATIENCE / 2)
        except BrowserTimeout:
            self.expect_a_way_on()
            self.undo()
            return True

    def undo(self, earlier: int | None = None) -> None:
        """Returns to the start of the present exercise, or of an earlier one."""
        target = self.exercise() if earlier is None else earlier
        print("undo to exercise", target + 1)
        self.spoiled = {exercise for exercise in self.spoiled if exercise < target}
        self.confirm(self.button("undo") if earlier is None else self.lesson.locator(".dots button").nth(earlier))
        expect(self.lesson.locator(".state.busy")).to_be_visible()
        self.wait()
        expect(self.lesson.locator(".notice")).to_have_count(0)

    def running_machines(self) -> list[str]:
        headings = self.page.locator('.machine:has([data-action="off"]) h3')
        names: list[str] = headings.evaluate_all("all => all.map((heading) => heading.firstChild.textContent)")
        return names

    def stumble(self) -> None:
        mishap = self.random.choice(MISHAPS)
        names = self.running_machines()
        machine = self.random.choice(names) if names else None
        print(f"{self.lesson.locator('h2').inner_text()}: {mishap} on {machine}")
        if mishap not in HARMLESS:
            self.spoiled.add(self.exercise())
        if mishap == "double click":
            self.solve()
            self.button("next").dblclick(delay=120)
            shown = self.lesson.locator(".dots .solved").count()
            time.sleep(2)
            assert self.lesson.locator(".dots .solved").count() == shown, "the second click has done an exercise"
        elif mishap == "other order":
            if self.enabled("skip").count():
                self.confirm(self.button("skip"))
        elif machine and mishap in ("power", "reboot"):
            self.confirm(self.page.get_by_role("button", name=f"Cut the power: {machine}"))
            start = self.page.get_by_role("button", name=f"Start: {machine}")
            start.click() if mishap == "reboot" else start.wait_for()
        elif machine:
            self.type(machine, mishap)
        time.sleep(3)
        self.expect_a_way_on()

    def expect_a_way_on(self) -> None:
        said = self.lesson.locator("#state p, .answers").or_(self.enabled("next")).or_(self.end)
        expect(said.first).to_be_visible(timeout=10_000)
        expect(self.button("undo")).to_be_enabled()
        text = self.lesson.inner_text()
        assert not JARGON.search(self.lesson.locator("#state").inner_text()) and "${" not in text, text
        self.expect_the_truth()

    def expect_the_truth(self) -> None:
        """A false message has ten seconds to change."""
        state = self.lesson.locator("#state")
        message = state.inner_text()
        verdict = self.witness.confirms(message, self.running_machines())
        print("  ", message, {True: "(true)", False: "(false)", None: "(not examined)"}[verdict])
        if verdict is False:
            expect(state).not_to_have_text(message, use_inner_text=True, timeout=10_000)
            self.expect_the_truth()
