"""One life of a lab, from `lab up` to `lab down`, with a drawn failure in each command. A model says what must have survived."""

import json
import random
import re
import socket
from dataclasses import dataclass, field
from pathlib import Path

import failures
from failures import POOL, STORE, Result
from harness import on, sh

LAB = "name: life\nstandIns: true\nmachines: {{{}}}\nsteps: [{{on: m1, run: cat data}}, {{on: host, run: machine ssh m1 true}}]\n"
ADVICE = re.compile(r"\blab (?:(?:up|down|heal|resume) life|rewind life \w+)")
JARGON = re.compile(r"NS\w+Domain|CancellationError|Fatal error|Error Domain")
ROUNDS = 10


def checkpoints() -> set[str]:
    return {entry["name"] for entry in json.loads(sh("lab checkpoints life --format json"))}


def leftovers() -> list[str]:
    """Returns everything of machines and labs that still exists when the cache is empty."""
    sh("machine image rm labs")
    domains = sh("for driver in qemu lxc; do virsh -q -c $driver:///system list --all --name; done").split()
    files = [*STORE.glob("machines/*/"), *STORE.glob("labs/life*"), *STORE.glob("labs/*.reserve"), *POOL.glob("*/m[0-9]*")]
    guards = sh("pgrep -af 'machine .* [g]uard ' || :").splitlines()
    return domains + sh("virsh -q net-list --all --name").split() + [str(file) for file in files] + guards


def disk_limit() -> int:
    """Returns the bytes per second to which libvirt limits the disk of m1, or 0."""
    return int(sh("virsh blkdeviotune m1 vda | awk '$1 == \"total_bytes_sec:\" { print $2 }'"))


def attempt(command: str, seed: int, dice: random.Random, seconds: float) -> Result:
    """Runs a command with a failure, and follows the advice of its message."""
    description, run = failures.draw(dice, seconds)
    print(f"seed {seed}: {command}; {description}", end="", flush=True)
    result = run(command)
    print(f": status {result.status}", flush=True)
    # `lab exec` passes on the status of a killed ssh, and exits with 255 if it cannot reach a machine.
    is_ssh_killed = description.startswith("a child is killed") and result.status == 137
    is_passed_on = command.startswith("lab exec") and (is_ssh_killed or result.status == 255)
    assert result.status in (0, 1, 2, 130, 141) or is_passed_on or description.startswith("SIG"), result.text
    assert result.status not in (-4, -6, -11) and not JARGON.search(result.text), result.text
    if result.status != 0:
        print("    " + "\n    ".join(result.text.splitlines()[-3:]), flush=True)
        for advice in ADVICE.findall(result.text)[:1]:
            sh(advice)
    return result


@dataclass
class Life:
    seed: int
    #: The possible contents of the file that is written in each machine. After a failure, there may be two.
    data: set[int] = field(default_factory=set)
    saved: dict[str, set[int]] = field(default_factory=dict)
    written: int = 0

    def __post_init__(self) -> None:
        self.dice = random.Random(self.seed)
        self.is_light = self.seed % 4 != 0
        self.machines = ["m1", "m2"] if self.is_light else ["m1"]
        self.is_closed = self.seed % 3 == 1

    def run(self) -> None:
        Path("lab.yaml").write_text(LAB.format(", ".join(f"{name}: {{role: none}}" for name in self.machines)))
        up = "lab up lab.yaml" + (" --light" if self.is_light else "") + (" --allow none" if self.is_closed else "")
        if self.attempt(up, 3).status != 0:
            sh(up)
        self.write()
        self.save("a", may_fail=False)
        actions = [self.up, self.up, self.save, self.save, self.rewind, self.rewind, self.remove, self.heal, self.steps]
        actions += [] if self.is_light else [self.merge, self.merge, self.merge, self.stall, self.stall]
        actions += [self.lose_guard, self.lose_guard] if self.is_closed else []
        for _ in range(ROUNDS):
            self.dice.choice(actions)()
            self.check()
            self.write()
        for name in sorted(checkpoints()):
            sh(f"lab rewind life {name}")
            self.data = self.saved[name]
            self.check()
        self.down()

    def attempt(self, command: str, seconds: float) -> Result:
        return attempt(command, self.seed, self.dice, seconds if self.is_light else seconds * 3)

    def repair(self, result: Result) -> None:
        """After a success, nothing is repaired, so that the checks see what the command has left."""
        if result.status != 0:
            sh("lab up life")

    def write(self) -> None:
        """The machines grow, so that a checkpoint needs more space than the one that it replaces."""
        self.written += 1
        sh(f"lab exec life -- 'head -c 2M /dev/urandom >>ballast; echo {self.written} >data; sync ballast data .'")
        self.data = {self.written}

    def check(self) -> None:
        # A virtual machine may have met the full pool just as the command ended.
        if not self.is_light and 'continue it with "machine start m1"' in sh("machine ssh m1 true || :"):
            sh("machine start m1")
        found = {int(sh(f"machine ssh {name} cat data")) for name in self.machines}
        assert found <= self.data, f"the machines have {found} instead of {self.data}"
        assert checkpoints() == set(self.saved), f"the lab lists {checkpoints()} instead of {set(self.saved)}"

    def up(self) -> None:
        if self.dice.random() < 0.3:
            sh("machine kill m1")
        self.repair(self.attempt("lab up life", 0.4))

    def save(self, name: str = "", may_fail: bool = True) -> None:
        name = name or self.dice.choice("aab")
        command = f"lab checkpoint life {name} --replace"
        result = self.attempt(command, 1) if may_fail else Result(0, sh(command))
        self.repair(result)
        if result.status == 0:
            self.saved[name] = self.data
        elif name in self.saved or name in checkpoints():
            self.saved[name] = self.saved.get(name, set()) | self.data

    def rewind(self) -> None:
        if not self.saved:
            return self.save()
        name = self.dice.choice(sorted(self.saved))
        result = self.attempt(f"lab rewind life {name}", 2)
        self.repair(result)
        self.data = self.saved[name] if result.status == 0 else self.saved[name] | self.data

    def remove(self) -> None:
        if not self.saved:
            return self.save()
        name = self.dice.choice(sorted(self.saved))
        if self.attempt(f"lab checkpoints life --remove {name}", 0.2).status == 0 or name not in checkpoints():
            del self.saved[name]

    def heal(self) -> None:
        if len(self.machines) == 1:
            return self.steps()
        sh("lab fault life block m1 --port 5432 --for 10m")
        assert "5432" in sh("machine ssh m1 sudo nft list ruleset")
        if self.attempt("lab heal life", 0.4).status != 0:
            sh("lab heal life")
        assert "5432" not in sh("machine ssh m1 sudo nft list ruleset")

    def merge(self) -> None:
        """Removes a checkpoint whose layer has to be merged, and may cut the host's power meanwhile."""
        self.save("merged", may_fail=False)
        on("m1", "head -c 50M /dev/zero | tr '\\0' x >large; sync")
        self.write()
        command = "lab checkpoints life --remove merged"
        if self.dice.random() < 0.5:
            self.attempt(command, 0.5)
        else:
            delay = round(self.dice.uniform(0, 1.5), 2)
            print(f"seed {self.seed}: {command}; the host loses power at {delay} s", flush=True)
            failures.with_power_failure(command, delay, "m1")
        sh("lab up life")
        if "merged" not in checkpoints():
            del self.saved["merged"]
        assert on("m1", "tr -d x <large | wc -c; wc -c <large; rm large") == f"0\n{50 << 20}"

    def stall(self) -> None:
        self.attempt("lab fault life stall m1 --for 10m", 0.3)
        sh(self.dice.choice([":", "machine suspend m1; machine resume m1", "machine kill m1; machine start m1"]))
        assert ("stall m1" in sh("lab status life")) == (disk_limit() != 0)
        if self.attempt("lab heal life", 0.3).status != 0:
            sh("lab heal life")
        assert disk_limit() == 0 and "stall" not in sh("lab status life")

    def lose_guard(self) -> None:
        """Kills the guard and removes the rules, as a reload of the host's firewall does."""
        (folder,) = STORE.glob("closed/*")
        gateway = json.loads((folder / "site.json").read_text())["gateway"]
        sh(f"lab ssh-config life >ssh-config; kill -KILL $(cat {folder}/guard.pid)")
        sh("nft list tables | grep swarmlab_closed | xargs -r -L 1 nft delete")
        if self.attempt("lab exec life -- true", 0.5).status != 0:
            sh("lab exec life -- true")
        with socket.create_server(("0.0.0.0", 0)) as server:
            probe = f"timeout 5 bash -c '</dev/tcp/{gateway}/{server.getsockname()[1]}' 2>/dev/null || echo refused"
            # `machine ssh` would repair the network itself.
            assert sh(f'ssh -q -F ssh-config m1 "{probe}"') == "refused"

    def steps(self) -> None:
        self.repair(self.attempt("lab run life", 0.6))

    def down(self) -> None:
        if self.attempt("lab down life", 0.6).status != 0 and (STORE / "labs/life.json").exists():
            sh("lab down life")
        assert leftovers() == []
