"""Measures the page of a lab: scripts/test/page --bench."""

import json
import os
import re
import time
from pathlib import Path

from pages import chromium, lab, serving
from playwright.sync_api import Page, WebSocketRoute

TICKS = os.sysconf("SC_CLK_TCK")


def processes(root: int) -> list[int]:
    """All processes that descend from one, and itself."""
    children: dict[int, list[int]] = {}
    for stat in Path("/proc").glob("[0-9]*/stat"):
        try:
            fields = stat.read_text().rpartition(")")[2].split()
        except OSError:
            continue
        children.setdefault(int(fields[1]), []).append(int(stat.parent.name))
    found = [root]
    for process in found:
        found += children.get(process, [])
    return found


def is_server(process: int) -> bool:
    return b"lab\0open" in Path(f"/proc/{process}/cmdline").read_bytes()


def processor_time(root: int) -> float:
    """The processor time of lab and the browser, without the program that drives it."""
    total = 0
    for process in processes(root):
        try:
            if not re.search(rb"chromium|lab\0open", Path(f"/proc/{process}/cmdline").read_bytes()):
                continue
            fields = Path(f"/proc/{process}/stat").read_text().rpartition(")")[2].split()
        except OSError:
            continue
        total += int(fields[11]) + int(fields[12])
    return total / TICKS


def memory(process: int) -> float:
    """The resident memory of a process in MiB."""
    found = re.search(r"VmRSS:\s+(\d+)", Path(f"/proc/{process}/status").read_text())
    return int(found[1]) / 1024 if found else 0


def latencies(page: Page) -> list[int]:
    """Milliseconds between the start of each new container and its appearance on the page."""
    page.evaluate(
        """() => {
            window.seen = new Map();
            const look = () => {
                for (const task of document.querySelectorAll('.task.running[data-task]')) {
                    if (!seen.has(task.dataset.task)) seen.set(task.dataset.task, Date.now() - task.dataset.since);
                }
                requestAnimationFrame(look);
            };
            look();
        }"""
    )
    lab("ssh", "bench", "manager-1", "--", "docker service create -q --name many --replicas 12 whoami")
    page.wait_for_function("() => seen.size >= 14", timeout=60_000)
    page.wait_for_timeout(1000)
    result: list[int] = page.evaluate("[...seen.values()].slice(2)")
    return sorted(result)


def large_cluster(page: Page, address: str) -> float:
    """Seconds until a page has drawn 99 machines with 1,000 tasks."""
    machines = {
        f"machine/m{index}": {
            "name": f"m{index}",
            "order": index,
            "role": "worker",
            "state": "Running",
            "address": "10.0.0.1",
            "isLeader": False,
            "node": "ready",
            "availability": "active",
            "labels": [],
        }
        for index in range(99)
    }
    tasks = {
        f"task/t{index}": {"service": "s", "slot": index, "machine": f"m{index % 99}", "state": "running", "desired": "running", "since": 0}
        for index in range(1000)
    }
    values = {
        "lab": {"name": "large", "isLight": True, "language": "en", "languages": [], "terminals": []},
        "service/s": {"name": "web", "image": "web", "ports": []},
        **machines,
        **tasks,
    }

    def answer(socket: WebSocketRoute) -> None:
        socket.on_message(lambda _: socket.send(json.dumps({"type": "state", "complete": True, "values": values})))

    page.route_web_socket(re.compile("/socket$"), answer)
    start = time.monotonic()
    page.goto(address)
    page.wait_for_function("() => document.querySelectorAll('.task').length === 1000", timeout=60_000)
    return time.monotonic() - start


def main() -> None:
    file = Path("/tmp/bench.yaml")
    file.write_text("name: bench\nmanagers: 1\nworkers: 2\n")
    lab("up", str(file))
    lab("ssh", "bench", "manager-1", "--", "docker service create -q --name web --replicas 2 --publish 80:80 whoami")
    with serving("open", "--no-browser", "bench") as address, chromium() as browser:
        server = next(process for process in processes(os.getpid()) if is_server(process))
        page = browser.new_page(viewport={"width": 1280, "height": 720})
        page.goto(address)
        # Until then, it is restless.
        page.wait_for_timeout(20_000)
        own = os.getpid()
        start, before, of_server = time.monotonic(), processor_time(own), processor_time(server)
        page.wait_for_timeout(30_000)
        seconds = time.monotonic() - start
        print(
            f"idle: {(processor_time(own) - before) / seconds:.1%} of a core, {(processor_time(server) - of_server) / seconds:.1%} of it lab"
        )
        times = latencies(page)
        print(f"a new container appears after {times[len(times) // 2]} ms (median of {len(times)}, longest {times[-1]} ms)")
        alone = memory(server)
        viewers = [browser.new_page() for _ in range(11)]
        for viewer in viewers:
            viewer.goto(address)
        page.wait_for_timeout(5000)
        print(f"memory of lab: {alone:.0f} MiB with one viewer, {memory(server):.0f} MiB with 12")
        for viewer in viewers:
            viewer.close()
        page.get_by_role("tab", name="worker-1").click()
        page.wait_for_timeout(1000)
        start = time.monotonic()
        page.keyboard.type("yes 0123456789012345678901234567890123456789012345678 | head -c 100000000; echo the-$((1 + 1))nd\n")
        page.wait_for_function(
            "() => document.querySelector('[data-terminal=\"worker-1\"] .xterm-rows').innerText.includes('the-2nd')", timeout=300_000
        )
        print(f"100 MB in a terminal: {time.monotonic() - start:.1f} s, then lab has {memory(server):.0f} MiB")
        print(f"99 machines with 1,000 tasks are drawn after {large_cluster(browser.new_page(), address):.1f} s")
    lab("down", "bench")


if __name__ == "__main__":
    main()
