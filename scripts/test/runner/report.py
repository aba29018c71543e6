"""Writes the summary at the end of a run."""

import os
import re
from collections.abc import Sequence

from .execution import Result
from .jobs import Test

ERROR = re.compile(r"✘ |error: |^(FAIL|ERROR|E  |lab: )|cannot be removed: |: line \d+: ")


def errors(output: Sequence[str]) -> list[str]:
    """Returns the errors, with the lines that show their values, and the end of the output."""
    shown = {near for number, line in enumerate(output) if ERROR.search(line) for near in range(number, min(number + 5, len(output)))}
    first = [number for number in sorted(shown) if not output[number].startswith(("✔", "◇"))][:60]
    return [output[number] for number in sorted({*first, *range(max(0, len(output) - 5), len(output))})]


def repetition(test: Test, seed: int) -> str:
    """Returns the command that runs one test again. Dots replace what make or a shell would change."""
    pattern = re.sub(r"[^\w/:-]", ".", test.name)
    target = "test-long" if test.is_long else "test"
    return f"make {target} TIER={test.tier.name} SEED={seed} FILTER='^{pattern}$'"


def summarize(results: Sequence[Result], recovered: Sequence[Test], seed: int) -> bool:
    """Prints failures and counts. Returns true if all tests passed. `recovered` are unstable tests that passed their repetition."""
    for result in results:
        if result.failed:
            print(f"\n==> Errors of {result.job.tier.name}", *errors(result.output), sep="\n")
    failed = [test for result in results for test in result.failed if test not in recovered]
    print()
    for test in recovered:
        # GitHub shows such a line on the page of the run.
        mark = "::warning::" if os.environ.get("GITHUB_ACTIONS") else ""
        print(f"{mark}UNSTABLE {test.tier.name}: {test.name} passed only when it was repeated: {test.tier.unstable[test.name]}")
    for test in failed[:20]:
        print(f"FAILED {test.tier.name}: {test.name}\n    {repetition(test, seed)}")
    if len(failed) > 20:
        print(f"FAILED and {len(failed) - 20} more")
    for tier in dict.fromkeys(result.job.tier for result in results):
        own = [result for result in results if result.job.tier is tier]
        count, failures = sum(len(result.job.tests) for result in own), sum(test.tier is tier for test in failed)
        print(f"{tier.name:17}{count - failures:5} of {count:<5} passed in {sum(result.process.seconds for result in own):.0f} s")
    print(f"{sum(len(result.job.tests) for result in results) - len(failed)} passed, {len(failed)} failed")
    return not failed
