"""Helpers that all Python tests share."""

from .commands import dropping, on, sh
from .waiting import eventually

__all__ = ["dropping", "eventually", "on", "sh"]
