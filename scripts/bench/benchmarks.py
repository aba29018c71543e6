"""Shared by the swarm benchmarks: access to the machines of scripts/environments/nodes-bed, timing, and the table of results."""

import http.client
import json
import os
import pathlib
import socket
import statistics
import subprocess
import sys
import time

NODES = pathlib.Path(os.environ.get("NODES", "/nonexistent"))
LIMIT = 600  # timeout in seconds
DAEMONS = ["dockerd", "containerd", "swarmd", "etcd"]
TICK = os.sysconf("SC_CLK_TCK")


def run(*words):
    done = subprocess.run(words, capture_output=True, text=True, timeout=LIMIT)
    if done.returncode:
        raise SystemExit(f"{pathlib.Path(sys.argv[0]).name}: {' '.join(words)}: status {done.returncode}: {done.stderr.strip()}")
    return done.stdout.strip()


def timed(*words):
    start = time.monotonic()
    run(*words)
    return time.monotonic() - start


class Engine(http.client.HTTPConnection):
    """A connection to the Docker Engine API of a host."""

    def __init__(self, node):
        super().__init__("engine", timeout=1)
        self.path = str(NODES / node / "run/docker.sock")

    def connect(self):
        self.sock = socket.socket(socket.AF_UNIX, socket.SOCK_STREAM)
        self.sock.settimeout(self.timeout)
        self.sock.connect(self.path)


def ask(method, path, body=None, node="node-1"):
    """Sends a request to a host's Docker Engine API and returns the answer's object."""
    engine = Engine(node)
    engine.timeout = LIMIT
    try:
        engine.request(method, path, None if body is None else json.dumps(body), {"Content-Type": "application/json"})
        answer = engine.getresponse()
        text = answer.read()
        if answer.status >= 400:
            raise SystemExit(f"{pathlib.Path(sys.argv[0]).name}: {method} {path}: {answer.status} {text.decode()}")
        return json.loads(text) if text else None
    finally:
        engine.close()


def until(what, condition, pause=0.02):
    """Waits for a condition and returns the seconds it took."""
    start = time.monotonic()
    while not condition():
        if time.monotonic() - start > LIMIT:
            raise SystemExit(f"{pathlib.Path(sys.argv[0]).name}: {what}: not within {LIMIT} s")
        time.sleep(pause)
    return time.monotonic() - start


def processes(node, programs=DAEMONS):
    """Returns the process IDs of a host's daemons."""
    return run("on", node, "pgrep", "-x", "|".join(programs)).split()


def processor_time(node, programs=DAEMONS):
    """Returns the processor time that a host's daemons have used, in seconds."""
    total = 0
    for pid in processes(node, programs):
        fields = run("on", node, "cat", f"/proc/{pid}/stat").rpartition(")")[2].split()
        total += (int(fields[11]) + int(fields[12])) / TICK
    return total


def allocated_memory(node, *programs):
    """Returns the memory of a host's daemons without mapped files, in MiB."""
    status = "\n".join(run("on", node, "cat", f"/proc/{pid}/status") for pid in processes(node, programs or DAEMONS))
    return sum(int(line.split()[1]) for line in status.splitlines() if line.startswith("RssAnon:")) / 1024


def memory(node, programs=DAEMONS):
    """Returns the memory of a host's daemons in MiB: resident and proportional set size."""
    resident = proportional = 0
    for pid in processes(node, programs):
        for line in run("on", node, "cat", f"/proc/{pid}/smaps_rollup").splitlines():
            if line.startswith("Rss:"):
                resident += int(line.split()[1])
            if line.startswith("Pss:"):
                proportional += int(line.split()[1])
    return resident / 1024, proportional / 1024


def renew(orchestrator, *nodes):
    """Creates machines, in place of existing ones."""
    run("renew", *(["--engine"] if orchestrator == "engine" else []), *nodes)


def shown(value, row, places=2):
    if "MiB" in row:
        return f"{value:.0f}"
    return f"{value:.{places}f} s" if value >= 0.01 else f"{value * 1000:.3f} ms"


def choices(program):
    """Returns the number of runs and the orchestrators given on the command line."""
    words = sys.argv[1:]
    runs = int(words[1]) if words[:1] == ["--runs"] else 5
    if os.environ.get("SWARMLAB_BED") != "1":
        raise SystemExit(f"{program}: needs a test environment: make {program}")
    return runs, words[2 if words[:1] == ["--runs"] else 0:] or ["engine", "swarmd"]


def compare(program, measure):
    """Measures the orchestrators in turn and prints a table of medians.

    measure(orchestrator) returns figures by name, in seconds, or in MiB if the name contains it."""
    runs, orchestrators = choices(program)
    results = {orchestrator: [] for orchestrator in orchestrators}
    for number in range(runs):
        for orchestrator in orchestrators:
            print(f"run {number + 1} of {runs}: {orchestrator}", file=sys.stderr, flush=True)
            results[orchestrator].append(measure(orchestrator))
            print(json.dumps(results[orchestrator][-1]), file=sys.stderr, flush=True)
    tabulate(runs, results)


def tabulate(runs, results, by_turns=False):
    """Prints the median of each figure for each orchestrator, and the ratio of two orchestrators.

    by_turns: the figures were measured in alternating pairs, so the ratio is the median of the pairs' ratios."""
    print(f"medians of {runs} runs (range)\n")
    print("| |", " | ".join(results), "|" + (" ratio |" if len(results) == 2 else ""))
    print("|---|" + "---|" * (len(results) + (len(results) == 2)))
    for row in dict.fromkeys(row for figures in results.values() for figure in figures for row in figure):
        lists = [[figure[row] for figure in figures if row in figure] for figures in results.values()]
        cells = [
            shown(statistics.median(values), row) + f" ({shown(min(values), row)} to {shown(max(values), row)})" if values else "–"
            for values in lists]
        if len(lists) == 2:
            pairs = zip(*lists) if by_turns else [[statistics.median(values) for values in lists if values]]
            ratios = [pair[1] / pair[0] for pair in pairs if len(pair) == 2 and pair[0] > 0]
            cells.append(f"{statistics.median(ratios):.2f}" if ratios else "–")
        print("|", row, "|", " | ".join(cells), "|")
