"""Fixed seeds of find_losses.py."""

import pytest
from class_life import live_class
from life import Life


@pytest.mark.parametrize("seed", [1, 2, 4])
def test_a_lab_loses_nothing_in_its_life(seed: int) -> None:
    Life(seed).run()


def test_a_class_loses_nothing_in_its_life() -> None:
    live_class(3)
