"""The things that fail around a command. All of them exist only in the test environment."""

import os
import random
import shutil
import signal
import subprocess
import tempfile
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from functools import cache
from pathlib import Path

from harness import eventually, sh

STORE, POOL = Path("/run/swarmlab"), Path("/var/lib/libvirt/images")
ROOM = 8 << 30


@dataclass
class Result:
    status: int
    text: str


def mount_disks() -> None:
    """Gives the store and the pool file systems of their own, which can be made full."""
    assert os.environ.get("SWARMLAB_BED") == "1", "run this with scripts/environments/in-testbed"
    for disk in (STORE, POOL):
        disk.mkdir(exist_ok=True)
        sh(f"mount -t tmpfs -o size={ROOM},mode=755 tmpfs {disk}")


@contextmanager
def full(disk: Path, free: int = 0) -> Iterator[None]:
    # A tmpfs of size 0 has no limit and cannot get one again, so the disk must not be empty.
    filler = disk / "filler"
    filler.write_text("x")
    # Machines write meanwhile, and the kernel refuses a size below the used space.
    eventually(lambda: subprocess.call(["mount", "-o", f"remount,size={shutil.disk_usage(disk).used + free}", disk]) == 0, 30)
    try:
        yield
    finally:
        sh(f"mount -o remount,size={ROOM} {disk}")
        filler.unlink()


def stop_libvirt(number: signal.Signals = signal.SIGTERM) -> None:
    daemon = int(Path("/run/libvirtd.pid").read_text())
    os.kill(daemon, number)
    eventually(lambda: not is_running(daemon))


def start_libvirt(variables: str = "") -> None:
    sh(f"{variables} libvirtd -d </dev/null >/dev/null 2>&1")
    eventually(lambda: subprocess.run(["virsh", "-c", "lxc:///system", "uri"], capture_output=True, check=False).returncode == 0)


@contextmanager
def racing_libvirt(race: str) -> Iterator[None]:
    """Runs a libvirtd that loses one of the races of slow_libvirtd.c."""
    stop_libvirt()
    start_libvirt(f"LD_PRELOAD={library('slow_libvirtd')} RACE={race}")
    try:
        yield
    finally:
        stop_libvirt(signal.SIGKILL)
        start_libvirt()


def cut_power(machine: str) -> None:
    """Kills a virtual machine while libvirtd is down, and removes the runtime state that a reboot of the host would."""
    state = Path("/run/libvirt/qemu")
    qemu = int((state / f"{machine}.pid").read_text())
    os.kill(qemu, signal.SIGKILL)
    eventually(lambda: not is_running(qemu))
    for file in state.glob(f"{machine}.*"):
        file.unlink()


def is_running(process: int) -> bool:
    try:
        return Path(f"/proc/{process}/stat").read_text().rpartition(")")[2].split()[0] != "Z"
    except OSError:
        return False


def descendants(process: int) -> list[int]:
    children: list[int] = []
    with suppress(OSError):
        for task in Path(f"/proc/{process}/task").iterdir():
            children += map(int, (task / "children").read_text().split())
    return children + [further for child in children for further in descendants(child)]


@cache
def library(name: str) -> str:
    """Compiles a C file of this directory for LD_PRELOAD."""
    path = f"{tempfile.mkdtemp(dir=os.environ['SWARMLAB_BED_FILES'])}/{name}.so"
    sh(f"clang -shared -fPIC -o {path} {Path(__file__).with_name(f'{name}.c')}")
    return path


def run(
    command: str, meanwhile: Callable[["subprocess.Popen[str]"], None] = lambda _: None, output: int | None = None, **variables: str
) -> Result:
    """Runs a command of `lab`, and calls `meanwhile` beside it. A file takes its text, because background programs would keep a pipe open."""
    with tempfile.TemporaryFile("w+") as text:
        process = subprocess.Popen(
            command.split(), stdin=subprocess.DEVNULL, stdout=output or text, stderr=text, text=True, env=os.environ | variables
        )
        helper = threading.Thread(target=meanwhile, args=[process])
        helper.start()
        status = process.wait(timeout=900)
        helper.join()
        text.seek(0)
        return Result(status, text.read())


def with_failing_call(command: str, number: int) -> Result:
    return run(command, LD_PRELOAD=library("fail_libvirt"), FAILING_CALL=str(number))


def with_lost_replies(command: str) -> Result:
    return run(command, LD_PRELOAD=library("lose_replies"))


def with_power_failure(command: str, delay: float, machine: str) -> Result:
    def crash(process: "subprocess.Popen[str]") -> None:
        time.sleep(delay)
        stop_libvirt(signal.SIGKILL)
        process.kill()
        cut_power(machine)
        start_libvirt()

    return run(command, crash)


def with_closed_output(command: str) -> Result:
    reader, writer = os.pipe()
    os.close(reader)
    with open(writer) as pipe:
        return run(command, output=pipe.fileno())


def with_full_output(command: str) -> Result:
    with open("/dev/full", "w") as device:
        return run(command, output=device.fileno())


def with_restart(command: str, delay: float, pause: float, number: signal.Signals) -> Result:
    def restart(_: object) -> None:
        if delay > 0:
            time.sleep(delay)
            stop_libvirt(number)
        time.sleep(pause)
        start_libvirt()

    if delay <= 0:
        stop_libvirt(number)
    return run(command, restart)


def with_signal(command: str, delay: float, number: signal.Signals) -> Result:
    def send(process: "subprocess.Popen[str]") -> None:
        time.sleep(delay)
        process.send_signal(number)

    return run(command, send)


def with_killed_child(command: str, delay: float, choice: int) -> Result:
    def kill(process: "subprocess.Popen[str]") -> None:
        time.sleep(delay)
        while process.poll() is None:
            if children := descendants(process.pid):
                with suppress(ProcessLookupError):
                    return os.kill(children[choice % len(children)], signal.SIGKILL)
            time.sleep(0.01)

    return run(command, kill)


def with_full_disk(command: str, disk: Path, free: int) -> Result:
    with full(disk, free):
        return run(command)


def draw(dice: random.Random, seconds: float) -> tuple[str, Callable[[str], Result]]:
    """Returns a description of one failure, and a function that runs a command with it. The command would take about `seconds`."""
    delay, call, child = round(dice.uniform(0, seconds), 2), int(2 ** dice.uniform(0, 5)), dice.randrange(100)
    restart = (dice.choice([0, delay]), round(dice.uniform(0, 2), 1), dice.choice([signal.SIGTERM, signal.SIGKILL]))
    number = dice.choice([signal.SIGINT, signal.SIGTERM, signal.SIGHUP, signal.SIGKILL])
    disk, free = dice.choice([STORE, POOL]), dice.choice([0, 1 << 14, 1 << 20])
    failures: list[tuple[str, Callable[[str], Result]]] = [
        (f"call {call} of libvirt fails", lambda command: with_failing_call(command, call)),
        (f"libvirtd gets {restart[2].name} at {restart[0]} s for {restart[1]} s", lambda command: with_restart(command, *restart)),
        (f"{disk} has {free} bytes", lambda command: with_full_disk(command, disk, free)),
        (f"{number.name} at {delay} s", lambda command: with_signal(command, delay, number)),
        (f"a child is killed at {delay} s", lambda command: with_killed_child(command, delay, child)),
        ("all replies of libvirt are lost once", with_lost_replies),
        dice.choice([("the output is closed", with_closed_output), ("the output is full", with_full_output)]),
    ]
    return dice.choice(failures)
