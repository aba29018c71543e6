"""Runs jobs side by side, as far as the processors allow."""

import contextlib
import os
import queue
import signal
import subprocess
import tempfile
import threading
import time
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from pathlib import Path

from .jobs import Job, Test
from .kinds import Outcome

#: The load that keeps two processors busy.
FULL_LOAD = 4


@dataclass(frozen=True)
class Result:
    job: Job
    #: The outcomes of the tests that ran to their end.
    outcomes: dict[str, Outcome]
    process: Outcome
    output: list[str]

    @property
    def failed(self) -> list[Test]:
        """The tests that failed, were skipped or never ended. All have failed if the process did, and no test explains that."""
        failed = [test for test in self.job.tests if test.name not in self.outcomes or not self.outcomes[test.name].passed]
        return failed if failed or self.process.passed else list(self.job.tests)

    @property
    def times(self) -> dict[Test, float]:
        """The seconds of each test that has passed. Together, a job's tests get its time, whether they overlap or share a set-up."""
        failed = set(self.failed)
        total = sum(outcome.seconds for outcome in self.outcomes.values())
        factor = self.process.seconds / total if total else 1
        return {test: self.outcomes[test.name].seconds * factor for test in self.job.tests if test not in failed}


@dataclass(frozen=True)
class Spare:
    """Jobs for the time that the others leave."""

    #: The most urgent first.
    jobs: Sequence[Job] = ()
    #: The value of `time.monotonic` by which they should have ended.
    deadline: float = 0


def slowness(results: Sequence[Result]) -> float:
    """Returns the factor by which this computer takes longer than expected, at least 1."""
    expected = sum(result.job.seconds for result in results)
    return max(1, sum(result.process.seconds for result in results) / expected) if expected else 1


def capacity() -> int:
    """Returns the load that this computer takes. A load of 1 needs about 2 GB of memory."""
    memory = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE")
    return max(FULL_LOAD, min(len(os.sched_getaffinity(0)) * FULL_LOAD // 2, memory // 2**31))


class Executor:
    def __init__(self, root: Path, capacity: int) -> None:
        self.root = root
        self.capacity = capacity
        self.processes: set[subprocess.Popen[str]] = set()
        self.is_stopping = False
        self.starting = threading.Lock()
        self.preparing = threading.Lock()
        #: The status and output of scripts/test/prepare, for each need of a tier.
        self.prepared: dict[str, tuple[bool, list[str]]] = {"": (True, [])}

    def load(self, job: Job) -> int:
        return self.capacity if job.tier.alone else job.tier.load

    def run(self, jobs: Iterable[Job], on_result: Callable[[Result], None], spare: Spare) -> list[Result]:
        """Starts the jobs that every run has first, because most mistakes show there. Then heavy and long jobs go first."""
        waiting = sorted(jobs, key=lambda job: (job.tier.always is not True, -self.load(job), -job.seconds))
        optional = list(spare.jobs)
        running: list[Job] = []
        ended: queue.Queue[Result] = queue.Queue()
        results: list[Result] = []
        is_single = len(waiting) + len(optional) == 1

        def start(job: Job) -> bool:
            if sum(map(self.load, [*running, job])) > self.capacity:
                return False
            running.append(job)
            threading.Thread(target=self.work, args=(job, "" if is_single else f"{job.tier.name}: ", ended)).start()
            return True

        try:
            while True:
                waiting = [job for job in waiting if not start(job)]
                time_left = (spare.deadline - time.monotonic()) / slowness(results)
                optional = [job for job in optional if job.seconds <= time_left]
                while not waiting and optional and start(optional[0]):
                    optional.pop(0)
                if not running:
                    return results
                results.append(result := ended.get())
                running.remove(result.job)
                on_result(result)
                verdict = "FAILED" if result.failed else "passed"
                rest = sum(job.seconds * self.load(job) for job in waiting) * slowness(results) / self.capacity
                outlook = f"; {len(waiting)} wait, for about {rest / 60:.0f} min" if waiting else ""
                print(f"==> Job {len(results)} ({result.job.tier.name}) {verdict} in {result.process.seconds:.0f} s{outlook}", flush=True)
        except BaseException:
            self.stop()
            raise

    def work(self, job: Job, prefix: str, ended: "queue.Queue[Result]") -> None:
        try:
            ended.put(self.result_of(job, prefix))
        except Exception as error:  # noqa: BLE001  The run would wait forever for this job.
            ended.put(Result(job, {}, Outcome(False, 0), [f"error: cannot run the job: {error!r}"]))

    def result_of(self, job: Job, prefix: str) -> Result:
        with self.preparing if job.tier.needs not in self.prepared else contextlib.nullcontext():
            if job.tier.needs not in self.prepared:
                self.prepared[job.tier.needs] = self.execute(["scripts/test/prepare", job.tier.needs], prefix, 4 * 3600)
        is_prepared, output = self.prepared[job.tier.needs]
        if not is_prepared:
            return Result(job, {}, Outcome(False, 0), output)
        kind, names = job.tests[0].kind, [test.name for test in job.tests]
        with tempfile.TemporaryDirectory(prefix="swarmlab-job.") as work:
            command = [*(["scripts/as-root"] if job.tier.root else []), *kind.command(job.tier, names, Path(work))]
            start = time.monotonic()
            passed, output = self.execute(command, prefix, limit=1800 + 4 * job.seconds)
            process = Outcome(passed, time.monotonic() - start)
            return Result(job, kind.outcomes(names, Path(work), process), process, output)

    def execute(self, command: Sequence[str], prefix: str, limit: float) -> tuple[bool, list[str]]:
        """Runs a command for at most `limit` seconds, and shows its output. Returns true if it succeeded, and the output."""
        output: list[str] = []
        with self.starting:
            if self.is_stopping:
                return False, output
            # A group of its own lets the whole job be ended. Without input, it does not touch the terminal, which would stop it.
            process = subprocess.Popen(
                command,
                cwd=self.root,
                stdin=subprocess.DEVNULL,
                stdout=subprocess.PIPE,
                stderr=subprocess.STDOUT,
                errors="replace",
                process_group=0,
            )
            self.processes.add(process)

        def show(line: str) -> None:
            output.append(line)
            print(f"{prefix}{line}\n", end="", flush=True)

        def give_up() -> None:
            show(f"error: the job still runs after {limit:.0f} s, so it is ended")
            terminate(process)

        timer = threading.Timer(limit, give_up)
        timer.start()
        with process:
            for line in process.stdout or ():
                show(line.rstrip("\n"))
        timer.cancel()
        self.processes.discard(process)
        return process.returncode == 0, output

    def stop(self) -> None:
        """Ends all jobs. Their threads wait until the test environments are removed."""
        with self.starting:
            self.is_stopping = True
            for process in list(self.processes):
                terminate(process)


def terminate(process: subprocess.Popen[str]) -> None:
    with contextlib.suppress(ProcessLookupError, PermissionError):
        os.killpg(process.pid, signal.SIGTERM)
