"""One life of a class, with a random failure in each command and the instructor's web UI open."""

import json
import random
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from failures import STORE
from harness import eventually, sh
from life import attempt, leftovers

UP = "lab class up lab.yaml --light --overcommit --address 127.0.0.1 --students"


@contextmanager
def instructor_ui() -> Iterator["subprocess.Popen[bytes]"]:
    log = Path("ui.log")
    with log.open("w") as output, subprocess.Popen(["lab", "class", "open", "--no-browser", "life"], stdout=output, stderr=output) as ui:
        try:
            eventually(lambda: "Ctrl-C" in log.read_text() or ui.poll() is not None)
            yield ui
        finally:
            ui.terminate()


def remains() -> list[str]:
    return leftovers() + [str(file) for file in [*STORE.glob("classes/life*"), *STORE.glob("instances/life-*/machines/*")]]


def keys() -> list[str]:
    return [student["key"] for student in json.loads((STORE / "classes/life.json").read_text())["students"]]


def live_class(seed: int) -> None:
    dice = random.Random(seed)

    def complete(command: str, seconds: float) -> None:
        if attempt(command, seed, dice, seconds).status != 0 and ("down" not in command or (STORE / "classes/life.json").exists()):
            sh(command)

    Path("lab.yaml").write_text("name: life\nstandIns: true\nmachines: {m1: {role: none}}\n")
    first = f"machine --storage-path {STORE}/instances/life-01 ssh m1"
    complete(f"{UP} 1", 6)
    sh(f"{first} 'echo homework >data'")
    (key,) = keys()
    with instructor_ui() as ui:
        complete(f"{UP} 2", 6)
        assert keys()[0] == key and len(keys()) == 2
        assert sh(f"{first} cat data") == "homework"
        complete("lab class down life", 5)
        ui.wait(timeout=60)
    assert remains() == []
