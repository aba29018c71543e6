"""The parts of scripts/test/run."""
