"""Swarms on cloud images: formed by a playbook, and by lab itself."""

import os
import re
import shutil
import time
from pathlib import Path

import pytest
from harness import on, sh
from publisher import NAMES, PORT

EXAMPLES = Path(__file__).parents[3] / "integrations/examples"
#: The packages of the images are on the host instead of the internet.
ALLOW_PACKAGES = f"--allow host:{PORT}"
#: Each round takes emulated machines half a minute. The nightly workflow asks for 20.
ROUNDS = int(os.environ.get("SWARMLAB_REWINDS", "3"))
#: Docker returns with the checkpoint "installed", so that each reset has something to remove.
REWINDS = """
set -e
ansible-playbook site.yml </dev/null >first 2>&1 || { cat first; exit 1; }
echo $SECONDS >set-up
ansible-playbook site.yml </dev/null >second 2>&1 || { cat second; exit 1; }
lab checkpoint installed
for round in $(seq $1); do
    [ $round = 1 ] || lab rewind installed
    lab exec -- 'test -e /var/lib/docker && pgrep -x dockerd'
    lab reset --format json >>resets
    lab exec -- '! command -v docker && test ! -e /var/lib/docker && ! pgrep -x dockerd'
done
"""
ROLE = """
- ansible.builtin.apt: {name: tini, update_cache: true}
- ansible.builtin.wait_for: {host: "{{ groups.followers[0] }}", port: 22, timeout: 10}
"""


@pytest.mark.parametrize("image", NAMES)
def test_a_playbook_forms_a_swarm_that_each_reset_removes(image: str) -> None:
    shutil.copytree(EXAMPLES / "ansible", ".", dirs_exist_ok=True)
    Path("role.yaml").rename("lab.yaml")
    Path("rewinds.sh").write_text(REWINDS)
    start = time.monotonic()
    sh(f"lab up lab.yaml --system {NAMES[image]}", timeout=2000)
    boot = time.monotonic() - start
    sh(f"lab run lab.yaml {ALLOW_PACKAGES} -- bash rewinds.sh {ROUNDS}", timeout=5400)
    assert re.search(r"Reboot the last node.*?changed: \[n3\]", Path("first").read_text(), re.DOTALL)
    assert ("firewalld runs] changed" in re.sub(r"\*+\n", "", Path("first").read_text())) == (image == "rocky")
    assert re.findall(r"changed=(\d+)", Path("second").read_text()) == ["0", "0", "0"]
    resets = Path("resets").read_text()
    assert resets.count('"rewind"') == ROUNDS
    seconds = sorted(float(number) for number in re.findall(r'"seconds" *: *([\d.]+)', resets))
    print(
        f"lab up: {boot:.0f} s; playbook: {Path('set-up').read_text().strip()} s; lab reset: median {seconds[ROUNDS // 2]} s, most {seconds[-1]} s"
    )


def test_a_role_needs_only_the_files_of_the_guide(monkeypatch: pytest.MonkeyPatch) -> None:
    guide = (EXAMPLES.parents[1] / "docs/guides/systems.md").read_text()
    lab_file, playbook, console, script = re.findall(r"```\w+\n(.*?)```", guide, re.DOTALL)
    Path("roles/my_role/tasks").mkdir(parents=True)
    Path("roles/my_role/tasks/main.yml").write_text(ROLE)
    Path("role.yaml").write_text(lab_file)
    Path("site.yml").write_text(playbook)
    Path("test.sh").write_text(script)
    monkeypatch.setenv("ANSIBLE_TIMEOUT", "120")
    command = console.removeprefix("$ ").strip().replace(" -- ", f" {ALLOW_PACKAGES} -- ")
    output = sh(f"{command} </dev/null", timeout=1700)
    assert re.findall(r"(n\d) +: ok=3 +changed=1 ", output) == ["n1", "n2"]
    output = sh(f"chmod +x test.sh; lab run role.yaml {ALLOW_PACKAGES} -- ./test.sh </dev/null", timeout=1700)
    assert "Timeout when waiting for n2:22" in output


def test_the_script_of_the_guide_passes_as_it_is_printed() -> None:
    shutil.copytree(EXAMPLES / "ansible", ".", dirs_exist_ok=True)
    guide = (EXAMPLES.parents[1] / "docs/guides/systems.md").read_text()
    Path("test.sh").write_text(re.findall(r"```sh\n(.*?)```", guide, re.DOTALL)[0])
    output = sh(f"chmod +x test.sh; lab run role.yaml {ALLOW_PACKAGES} -- ./test.sh </dev/null", timeout=3400)
    assert "The connections return" in output


@pytest.mark.parametrize("image", NAMES)
def test_machines_with_a_role_get_docker_once_and_form_the_swarm(image: str) -> None:
    defaults = f"{{system: {NAMES[image]}, provision: {{run: docker pull traefik/whoami}}}}"
    Path("lab.yaml").write_text(f"{{name: roles, standIns: true, defaults: {defaults}, managers: 1, workers: 1}}")
    assert sh("lab up lab.yaml", timeout=3000).count("Installing Docker") == 1
    assert sh("machine ls --format '{{.DockerVersion}} {{.Error}}' | uniq").startswith("v2")
    assert len({on(name, "docker info --format '{{.ID}}'") for name in ["manager-1", "worker-1"]}) == 2
    service = "docker service create --quiet --publish 8080:80 --constraint node.role==worker traefik/whoami"
    sh(
        f"eval $(machine env manager-1); timeout 400 {service}; curl -fsS --noproxy '*' --retry 20 --retry-all-errors $(machine ip manager-1):8080"
    )
    assert "which it cannot change" in sh("lab up lab.yaml --system debian-13", fails=True)
    assert "whose engine comes from its own packages" in sh("machine upgrade --engine-version 28 worker-1", fails=True)
    Path("script").write_text("docker pull traefik/whoami")
    output = sh(f"lab down roles; machine create --system {NAMES[image]} --stand-ins --provision-script script n1", timeout=1500)
    assert "Docker is up and running" in output and "Installing Docker" not in output


def test_programs_for_newer_processors_start_in_containers_of_the_guest_image() -> None:
    """glibc's loader tests the processor as it does for the programs of RHEL 9."""
    sh("machine create --orchestrator engine --stand-ins n1", timeout=1000)
    loader = "docker run --rm --volume /usr/lib/x86_64-linux-gnu:/host:ro busybox /host/ld-linux-x86-64.so.2 --help"
    assert "x86-64-v2 (supported" in on("n1", loader)
