"""What is tested may fight back."""

from pathlib import Path

from harness import on, sh

LAB = "{name: hard, defaults: {system: ubuntu-24.04}, machines: {a: , b: }, steps: [%s]}"


def run(steps: str, status: int, options: str = "") -> str:
    Path("lab.yaml").write_text(LAB % steps)
    return sh(f"lab run lab.yaml {options}", status=status)


def test_a_fault_that_is_undone_is_an_error_and_a_rewind_repairs_any_damage() -> None:
    Path("lab.yaml").write_text(LAB % "")
    sh("lab up lab.yaml; lab checkpoint hard fresh", timeout=2000)

    for fault, undo, reason in [
        ("cut: b", "nft flush ruleset", 'b: something has removed the firewall rules of "cut"'),
        ("clock: b, ahead: 1h", "date --set=-1hour", "b: something has corrected the clock"),
    ]:
        output = run(f"{{fault: {{{fault}}}}}, {{name: harmless, on: b, run: 'true'}}, {{name: undo, on: b, run: sudo {undo}}}", status=2)
        assert reason in output and "2 passed, 1 could not run" in output
        assert reason in sh("lab heal hard", fails=True)
        sh("lab heal hard")
    on("b", "sudo systemd-run --quiet --unit=sleeper sleep 9999")
    for fault, undo, reason in [
        ("mtu b --size 1300", "nft flush ruleset", 'removed the firewall rules of "mtu"'),
        ("slow b --loss 1%", "tc qdisc del dev eth0 root", 'removed the queues of "slow"'),
        ("fill b", "systemctl stop lab-fault-disk", "ended the process that fills the disk"),
        ("pause b --process sleeper", "pkill -CONT sleep", "continued or restarted sleeper"),
    ]:
        sh(f"lab fault hard {fault}; machine ssh b sudo {undo}")
        assert reason in sh("lab heal hard", fails=True)
        sh("lab heal hard")
    # The fault has ended when the step does.
    assert "proves nothing" in run("{fault: {cut: b, for: 40s}}, {on: b, run: 'sudo nft flush ruleset; sleep 45'}", status=2)
    assert "proves nothing" in run("", 2, "-- sh -c 'lab fault block b --port 80; machine ssh b sudo nft flush ruleset'")
    sh("lab rewind hard fresh; lab fault hard block b --port 80; machine restart b", timeout=1000)
    assert "has restarted, which ends its faults" in sh("lab heal hard", fails=True)
    sh("lab rewind hard fresh")

    on("a", "sudo hostnamectl set-hostname other; sudo fallocate --length 100G /full || :")
    sh("lab status hard; lab checkpoint hard full")
    on("a", "sudo systemd-run --on-active=2 sh -c 'ip address flush eth0; echo the network is gone >/dev/console'")
    on("b", "sudo ufw --force enable >/dev/null")
    sh("lab status hard; lab inventory hard")
    assert "cannot log in" in run("{wait: 5s}, {on: a, run: 'true'}", 2, "--artifacts out")
    assert "the network is gone" in sh("cat out/*/a.console")
    sh("lab checkpoint hard locked; lab rewind hard fresh")
    assert on("a", "hostname; test ! -e /full; ssh b hostname") == "a\nb"
    assert 'Warning: "b" continues with the time' in sh("lab rewind hard locked")
    sh("lab down hard")
