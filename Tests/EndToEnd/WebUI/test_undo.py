"""Undo on light machines, in a lesson whose results survive a restart."""

import time

from harness import eventually
from learner import Learner
from pages import PATIENCE, lab, screen, serving
from playwright.sync_api import Page, expect

LESSON = ["--instance", "undo", "services"]


def test_undo_keeps_what_the_learner_did_in_earlier_exercises(page: Page) -> None:
    try:
        with serving("learn", "--page", "--no-browser", "--language", "en", *LESSON) as address:
            page.goto(address)
            learner = Learner(page)
            for command in (
                "docker network create --driver overlay --label by=me back",
                "docker service create --quiet --name api --replicas 2 --network back --label by=me swarmlab/shop:2",
            ):
                learner.wait()
                learner.type("manager-1", command)
                learner.enabled("next").wait_for()
                learner.go_on()
            eventually(lambda: "step-3" in lab("checkpoints", *LESSON), PATIENCE / 1000)
            learner.type("manager-1", "docker swarm leave --force")
            expect(learner.lesson).to_contain_text("not part of a swarm")
            learner.confirm(learner.button("undo"))
            start = time.monotonic()
            expect(learner.lesson.locator(".state.busy")).to_be_visible()
            learner.wait()
            print(f"The undo took {time.monotonic() - start:.1f} s")
            learner.type("manager-1", "clear; docker service ls --filter label=by=me --format 'mine: {{.Name}} {{.Replicas}}'")
            expect(screen(page, "manager-1")).to_contain_text("mine: api 2/2")
    finally:
        lab("down", *LESSON)


def test_undo_keeps_a_result_that_a_restart_ends(page: Page) -> None:
    lesson = ("--instance", "undo", "durability")
    client = "clear; docker exec $(docker ps --quiet --filter name=orders) valkey-cli"
    try:
        with serving("learn", "--page", "--no-browser", "--language", "en", *lesson) as address:
            page.goto(address)
            learner = Learner(page)
            learner.wait()
            learner.type("manager-1", f"{client} rpush orders '7 \"red\" lamps' '$(id)'")
            learner.enabled("next").wait_for()
            learner.go_on()
            eventually(lambda: "step-3" in lab("checkpoints", *lesson), PATIENCE / 1000)
            learner.confirm(learner.button("undo"))
            expect(learner.lesson.locator(".state.busy")).to_be_visible()
            learner.wait()
            learner.type("manager-1", f"{client} lrange orders 0 9 | paste -sd /")
            expect(screen(page, "manager-1")).to_contain_text('7 "red" lamps/$(id)')
    finally:
        lab("down", *lesson)
