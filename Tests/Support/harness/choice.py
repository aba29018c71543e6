"""The pytest plugin through which scripts/test/run lists tests, chooses some, and learns their outcomes. Its files have a JSON value a line."""

import json
from pathlib import Path

import pytest


class Recorder:
    """Writes each outcome as soon as the test has ended. A test has passed only if its setup, call and teardown have."""

    def __init__(self, file: Path) -> None:
        self.file = file
        self.reports: list[pytest.TestReport] = []

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        self.reports.append(report)
        if report.when != "teardown":
            return
        passed, seconds = all(phase.passed for phase in self.reports), sum(phase.duration for phase in self.reports)
        self.reports.clear()
        with self.file.open("a") as file:
            print(json.dumps({"name": report.nodeid, "passed": passed, "seconds": seconds}), file=file)


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--write-names", type=Path, metavar="FILE", help="write the names of all tests")
    parser.addoption("--read-names", type=Path, metavar="FILE", help="run only the tests with these names")
    parser.addoption("--write-outcomes", type=Path, metavar="FILE", help="write whether each test has passed, and its time")


def pytest_configure(config: pytest.Config) -> None:
    if file := config.getoption("--write-outcomes"):
        config.pluginmanager.register(Recorder(file))


@pytest.hookimpl(trylast=True)
def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    if file := config.getoption("--write-names"):
        file.write_text("".join(json.dumps(item.nodeid) + "\n" for item in items))
    if file := config.getoption("--read-names"):
        names = {json.loads(line) for line in file.read_text().splitlines()}
        config.hook.pytest_deselected(items=[item for item in items if item.nodeid not in names])
        items[:] = [item for item in items if item.nodeid in names]
