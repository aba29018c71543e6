"""The first lesson in a terminal of 80 × 24, with light machines."""

import os
import subprocess
import time
from collections.abc import Iterator

import pytest
from pages import PATIENCE, lab

LESSON = ["--instance", "terminal", "tutorial-3-nodes"]


class Terminal:
    """A terminal without a screen, in which tmux runs a command."""

    def tmux(self, *arguments: str) -> str:
        command = ["tmux", "-u", "-L", f"learner-{os.getpid()}", "-f", "/dev/null", *arguments]
        return subprocess.run(command, capture_output=True, text=True, timeout=60, check=True).stdout

    def press(self, *keys: str) -> None:
        self.tmux("send-keys", *keys)

    def shows(self, text: str) -> str:
        """Waits for a text, and returns the screen."""
        deadline = time.monotonic() + PATIENCE / 1000
        while text not in " ".join((screen := self.tmux("capture-pane", "-p")).split()):
            assert time.monotonic() < deadline, f"the screen does not show {text!r}:\n{screen}"
            time.sleep(0.2)
        return screen

    def go_on(self, title: str) -> None:
        self.shows("F4 next")
        # Keys that follow a new exercise at once count as a second press.
        time.sleep(1)
        self.press("F4")
        self.shows(title)


@pytest.fixture
def terminal() -> Iterator[Terminal]:
    terminal = Terminal()
    learn = f"LANG=C.UTF-8 lab learn --language en {' '.join(LESSON)}; sleep 600"
    terminal.tmux("new-session", "-d", "-x", "80", "-y", "24", learn)
    try:
        yield terminal
    finally:
        terminal.tmux("kill-server")
        lab("down", *LESSON)


def test_a_beginner_finds_the_way_with_the_keys_on_the_screen(terminal: Terminal) -> None:
    screen = terminal.shows("Waiting for your solution")
    assert screen.splitlines()[-1].split() == ["host", "master", "node1", "node2", "F8", "next", "tab"]

    # A command that changes nothing is an attempt, too.
    terminal.shows("docker@master")
    terminal.press("hostname", "Enter")
    terminal.shows("master is not part of a swarm")

    terminal.press("F8")
    terminal.shows("docker@node1")
    terminal.press("docker swarm init", "Enter")
    terminal.shows("The swarm was created on node1, not on master")
    terminal.press("docker swarm leave --force", "Enter")
    terminal.shows("master is not part of a swarm")

    terminal.press("F7")
    terminal.go_on("2/")
    terminal.shows("F3 show me")
    terminal.press("F3")
    terminal.go_on("3/")
    terminal.shows("docker@node2")

    # An undo reaches further back than one exercise.
    terminal.press("F5")
    terminal.shows("any other key: no")
    terminal.press("Up", "Up", "Enter")
    terminal.shows("1/")
    terminal.shows("Waiting for your solution")
    assert "Broken pipe" not in terminal.shows("docker@master")

    terminal.press("F9")
    terminal.shows("Continue the lesson with: lab learn tutorial-3-nodes")
