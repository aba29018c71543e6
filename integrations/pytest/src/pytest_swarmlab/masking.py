"""Masks secrets in the report of a failed test, before pytest formats it for the terminal or as JUnit XML."""

import re
from collections.abc import Callable
from typing import Any

import pytest

from .swarm import Swarm

Mask = Callable[[str, bool], str]
"""Gets a text, and True if it comes from outside. Other texts are source code or messages, and keep their ordinary words."""

OWN_MESSAGE = re.compile(r"(E +)?pytest_swarmlab\.commands\.CommandFailed: ")
QUOTATION = re.compile(r"(`.*?`|\n.*)", re.DOTALL)
"""The parts of one of the plugin's messages that come from outside: a command, and the output below the first line."""


def mask_report(report: pytest.TestReport, swarm: Swarm, config: pytest.Config) -> None:
    """Masks the failure and the captured output. Only `lab` knows the secrets, so one pass collects the texts for it."""
    captured: list[str] = []
    own: list[str] = []

    def collect(text: str, is_captured: bool) -> str:
        (captured if is_captured else own).append(text)
        return text

    data = config.hook.pytest_report_to_serializable(config=config, report=report)
    _masked_report(data, collect)
    masked_captured, masked_own = map(iter, swarm.mask(captured, own))
    data = _masked_report(data, lambda _, is_captured: next(masked_captured if is_captured else masked_own))
    masked = config.hook.pytest_report_from_serializable(config=config, data=data)
    report.longrepr = masked.longrepr
    report.sections = masked.sections


def _masked_report(data: dict[str, Any], mask: Mask) -> dict[str, Any]:
    sections = [(title, mask(text, True)) for title, text in data["sections"]]
    return {**data, "sections": sections, "longrepr": _masked(data["longrepr"], mask, "message")}


def _masked(value: Any, mask: Mask, key: str) -> Any:
    """Masks a part of a serialized traceback. `key` is the name under which it is stored."""
    if isinstance(value, dict):
        return {name: _masked(item, mask, key if key in ("reprlocals", "reprfuncargs") else name) for name, item in value.items()}
    if isinstance(value, list | tuple):
        return [_masked(item, mask, key) for item in value]
    if not isinstance(value, str) or key in ("type", "style", "path"):
        return value
    if OWN_MESSAGE.match(value):
        return "".join(mask(part, index % 2 == 1) for index, part in enumerate(QUOTATION.split(value)))
    return mask(value, key in ("message", "reprlocals", "reprfuncargs") or value.startswith("E "))
