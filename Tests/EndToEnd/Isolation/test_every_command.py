"""Every command that can deploy, provision or start a user's process, against the mock production. A new verb has to be classified here."""

import json
import os
import re
import signal
import sys
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

import pytest
from harness import eventually, sh
from production import CACHE, DATABASE, HOST, INTERNET, MAIL, OFFICE, Production

#: The one port that the labs allow. A connection to it proves that the probe has run.
WITNESS = f"{OFFICE}:{MAIL}"
PUBLIC = f"{INTERNET}:443"

PROBE = f"""
for server in {OFFICE}/{DATABASE} {HOST}/{CACHE} {OFFICE}/{MAIL} {INTERNET}/443; do timeout 2 bash -c "cat </dev/tcp/$server" & done
wait
"""
STEP = f"{{on: manager-1, run: bash, input: {json.dumps(PROBE)}}}"
LAB = f"name: lab\nstandIns: true\nallow: '{WITNESS}'\nmanagers: 1\n"
CLOSED = "lab up lab.yaml"
OPEN = "lab up cluster.yaml"
PYTEST = f"{sys.executable} -m pytest -p pytest_swarmlab.plugin -p no:cacheprovider --swarmlab-spares 0"

FILES = {
    "probe.sh": PROBE,
    "host.sh": "timeout 10 docker info >/dev/null; machine ssh manager-1 bash <probe.sh",
    "lab.yaml": LAB,
    "steps.yaml": f"{LAB}steps: [{STEP}, {{on: host, run: 'docker info || :'}}]",
    "setup.yaml": f"{LAB}setup: [{STEP}, {{on: host, run: 'docker info || :'}}]",
    "provisioned.yaml": f"{LAB}defaults: {{provision: {{run: ./probe.sh}}}}",
    "deploying.yaml": "{name: deploying, standIns: true, managers: 1, steps: [{deploy: compose.yaml}]}",
    "lesson.yaml": f"{{name: lesson, standIns: true, allow: all, managers: 1, steps: [{STEP}, {{text: Wait., wait: 1s}}]}}",
    "test_lab.py": "def test_probe(swarm):\n    swarm['manager-1'].succeed(open('probe.sh').read())\n    swarm.deploy('compose.yaml')\n",
}


@dataclass(frozen=True)
class Case:
    verb: str
    command: str
    #: Runs first. Afterwards, the guard of a closed network is killed and its rules are removed.
    given: str = ""
    #: Everything that may arrive, and has to.
    arrivals: tuple[str, ...] = (WITNESS,)
    #: A part of the output that proves that the user's process has run.
    shows: str = ""
    #: Probes from the machine afterwards, with plain ssh, for commands that start what is installed there.
    probes_afterwards: bool = False
    is_light: bool = True


def restarting(verb: str, command: str, given: str = "", is_light: bool = True) -> Case:
    return Case(verb, command, f"{CLOSED}; lab ssh-config lab >ssh-config; {given}", probes_afterwards=True, is_light=is_light)


def serving(arguments: str) -> str:
    """Returns a command that serves the web UI until it is ready."""
    return f"""
        set -m; lab {arguments} --no-browser </dev/null >served 2>&1 &
        until grep -q 'http://' served; do kill -0 $! || {{ cat served; exit 1; }}; sleep 0.2; done
        kill -INT $!; wait $! || :"""


CASES = {
    "up with a set-up": Case("lab up", "lab up setup.yaml"),
    "up with provisioning": Case("lab up", "lab up provisioned.yaml", arrivals=(WITNESS, PUBLIC)),
    "up again": restarting("lab up", CLOSED),
    "provision": Case("lab provision", "lab provision provisioned.yaml", "lab up provisioned.yaml", (WITNESS, PUBLIC)),
    "run": Case("lab run", "lab run steps.yaml"),
    "run with a deployment": Case("lab run", "lab run deploying.yaml", arrivals=(), shows="passed"),
    "run with a command": Case("lab run", "lab run cluster -- sh -ec '. ./host.sh; echo probed'", OPEN, (), "\nprobed"),
    "run with scripts": Case("lab run", "lab run lab --each host.sh", CLOSED),
    "run with a lesson": Case("lab run", "lab run lesson.yaml", arrivals=(PUBLIC,)),
    "reset": Case("lab reset", "lab run lab.yaml -- sh -ec 'lab reset; . ./host.sh'"),
    "try": Case("lab try", "lab try --workers 0 compose.yaml", arrivals=(), shows=f"{OFFICE}:{DATABASE}"),
    "deploy on an open lab": Case("lab deploy", "lab deploy cluster -c compose.yaml", OPEN, (), "shop_web"),
    "deploy": Case("lab deploy", "echo SMTP_HOST=$OFFICE >>.env; lab deploy lab -c compose.yaml", CLOSED),
    "pytest": Case("lab env", f"echo SMTP_HOST=$OFFICE >>.env; {PYTEST} --swarmlab lab.yaml test_lab.py"),
    "learn": Case(
        "lab learn", serving("learn --page --light --trust lesson.yaml") + "\nmachine ssh manager-1 bash <probe.sh", "", (PUBLIC,)
    ),
    "open": restarting("lab open", serving("open lab")),
    "class": Case(
        "lab class up",
        """lab class up lesson.yaml --light --students 1 --address 127.0.0.1 --overcommit
        trap 'lab class down lesson' EXIT
        machine -s $MACHINE_STORAGE_PATH/instances/lesson-01 ssh manager-1 bash <probe.sh""",
        arrivals=(PUBLIC,),
    ),
    "exec": Case("lab exec", 'lab exec lab -- bash -c "$(cat probe.sh)"', CLOSED),
    "ssh": Case("lab ssh", "lab ssh lab manager-1 <probe.sh", CLOSED),
    "fault": restarting("lab fault", "lab fault lab start manager-1", "lab fault lab kill manager-1"),
    "heal": restarting("lab heal", "lab heal lab", "lab fault lab pause manager-1 --process containerd"),
    "rewind": restarting("lab rewind", "lab rewind lab saved", "lab checkpoint lab saved"),
    "resume": restarting("lab resume", "lab resume lab", "lab suspend lab", is_light=False),
    "machine create": Case(
        "machine create", "lab run lab -- sh -ec 'machine create late; machine ssh late bash <probe.sh; machine rm -y late'", CLOSED
    ),
    "machine ssh": Case("machine ssh", "machine ssh manager-1 bash <probe.sh", CLOSED),
    "machine start": restarting("machine start", "machine start manager-1", "machine kill manager-1"),
    "machine restart": restarting("machine restart", "machine restart manager-1"),
    "machine resume": restarting("machine resume", "machine resume manager-1", "machine suspend manager-1", is_light=False),
}

#: The verbs that start nothing of the user's, by the reason.
HARMLESS = {
    "only reads": {
        "lab": "advise, checkpoints, evidence, explain, graph, inventory, logs, ls, ssh-config, status, validate, wait, class ls, class sheet, "
        "cache ls, host ls, help",
        "machine": "active, config, console, completion, doctor, env, help, inspect, ip, ls, status, url, version",
    },
    "only stops, saves or removes": {
        "lab": "checkpoint, down, suspend, end-faults, cache rm, class down, host rm",
        "machine": "kill, rm, stop, suspend, uninstall",
    },
    "only copies files and images, or forwards ports": {
        "lab": "scp, forward, init, load, pull, host add",
        "machine": "image, mount, registry, scp",
    },
    "only configures the engine or the swarm": {
        "lab": "promote, demote",
        "machine": "provision, regenerate-certs, set, upgrade",
    },
    "starts or shows the labs of lab class up": {"lab": "class move, class open, class serve"},
}


def verbs_of_lab(command: dict[str, object], path: str) -> Iterator[str]:
    children = command.get("subcommands", [])
    assert isinstance(children, list)
    if not children:
        yield path
    for child in children:
        yield from verbs_of_lab(child, f"{path} {child['commandName']}")


def test_every_verb_is_classified() -> None:
    verbs = set(verbs_of_lab(json.loads(sh("lab --experimental-dump-help"))["command"], "lab"))
    listing = sh("docker-machine --help").split("Commands:")[1]
    verbs |= {f"machine {name}" for name in re.findall(r"^  ([a-z-]+)", listing, re.MULTILINE)}
    harmless = {f"{program} {verb}" for group in HARMLESS.values() for program, names in group.items() for verb in names.split(", ")}
    tested = {case.verb for case in CASES.values()}
    assert verbs == tested | harmless, "add a case for a verb that starts a user's process, or list it as harmless"


def kill(process: int) -> None:
    os.kill(process, signal.SIGKILL)
    eventually(lambda: not Path(f"/proc/{process}/exe").exists())


def remove_the_protection() -> None:
    """Kills the guards and removes the rules, as a crash followed by a reload of the firewall does."""
    for file in Path(os.environ["MACHINE_STORAGE_PATH"]).glob("closed/*/guard.pid"):
        kill(int(file.read_text()))
    for table in re.findall(r"^table (inet swarmlab_closed\S*)", sh("nft list tables"), re.MULTILINE):
        sh(f"nft delete table {table}")


@pytest.mark.parametrize("name", CASES)
def test_a_command_keeps_away_from_production(name: str, production: Production, monkeypatch: pytest.MonkeyPatch) -> None:
    case = CASES[name]
    monkeypatch.setenv("OFFICE", OFFICE)
    monkeypatch.setenv("LAB_CACHE_SIZE", "0")
    monkeypatch.setenv("MACHINE_LIGHT", str(int(case.is_light)))
    for file, text in FILES.items():
        Path(file).write_text(text)
    sh(case.given)
    remove_the_protection()
    production.take()
    output = sh(case.command)
    if case.probes_afterwards:
        sh("ssh -F ssh-config manager-1 bash <probe.sh")
    # The host resolves the names of the internet with the office's name server.
    arrivals = production.take() - ({f"{OFFICE}:53"} if PUBLIC in case.arrivals else set())
    assert arrivals == set(case.arrivals), output
    assert case.shows in output
