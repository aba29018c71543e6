"""Where cloud images come from, and which are refused before a machine exists."""

import re
from pathlib import Path

import pytest
from harness import sh
from publisher import IMAGES, URL, Publisher, digest

#: A disk with only an EFI system partition, whose directory names a loader.
FIRMWARE = (
    "truncate -s 40M disk; printf 'label: gpt\\nstart=4096, type=uefi\\n' | sfdisk -q disk; "
    "printf '{}' | dd of=disk bs=1M seek=3 conv=notrunc status=none; qemu-img convert -O qcow2 disk image"
)


@pytest.mark.parametrize(
    ("name", "image"),
    [("Ubuntu 24.04", "ubuntu"), ("debian-12", "rocky"), ("rocky9", "rocky"), ("AlmaLinux 9", "rocky"), ("fedora-45", "uefi")],
)
def test_a_name_is_downloaded_once_and_checked(name: str, image: str, publisher: Publisher) -> None:
    sh(f"cmp $(machine image system '{name}' 2>/dev/null) {IMAGES}/{image}.qcow2")
    assert "Downloading" not in sh(f"SWARMLAB_SYSTEM_MIRROR=http://127.0.0.1:1 machine image system '{name}'")
    assert publisher.starts == [0]
    assert sh("machine image ls").count("\nsystem ") == 1


@pytest.mark.parametrize("has_ranges", [True, False])
def test_a_download_continues_after_a_break(has_ranges: bool, publisher: Publisher) -> None:
    publisher.limit = 100 << 20
    assert "The next attempt continues" in sh("machine image system ubuntu-24.04", fails=True)
    assert "system " not in sh("machine image ls")
    publisher.limit, publisher.has_ranges = None, has_ranges
    assert "Continuing after 100 MiB" in sh("machine image system ubuntu-24.04")
    assert publisher.starts[-1] == (100 << 20 if has_ranges else 0)
    sh(f"cmp $(machine image system ubuntu-24.04) {IMAGES}/ubuntu.qcow2")


def test_an_address_a_file_and_a_raw_disk_are_taken_and_the_users_files_stay() -> None:
    Path("lab.yaml").write_text(f"{{name: pulled, machines: {{a: {{system: '{URL}/ubuntu.qcow2#sha256={digest('ubuntu').upper()}'}}}}}}")
    assert f"{URL}/ubuntu.qcow2: ready" in sh("lab pull lab.yaml")
    sh(f"qemu-img dd -f qcow2 -O raw bs=1M count=8 if={IMAGES}/ubuntu.qcow2 of='my disk.img'; qemu-img convert -O qcow2 'my disk.img' own")
    sh("qemu-img compare -f qcow2 -F raw $(machine image system 'my disk.img' 2>/dev/null) 'my disk.img'; machine image system own")
    assert sh("machine image ls").count("\nsystem ") == 3
    sh("machine image ls | awk '$1 == \"system\" { print $2 }' | xargs machine image rm; ls own 'my disk.img'")
    assert sh("ls cache/systems") == ""


def remains() -> str:
    """Returns the files that a refused creation of n1 has left."""
    return sh("ls -A $MACHINE_STORAGE_PATH/machines cache/systems 2>/dev/null | grep -E 'n1|qcow2|download|checking' || :")


@pytest.mark.parametrize(
    ("preparation", "options", "message"),
    [
        ("qemu-img create -q -f qcow2 -u -b /etc/hostname -F raw image 1G", "", "names a backing file"),
        ("qemu-img create -q -f qcow2 -o data_file=data image 1M", "", "names a backing file"),
        (FIRMWARE.format("BOOTAA64EFI"), "", "is for another processor"),
        ("qemu-img create -q -f qcow2 image 1G", "", "no boot loader"),
        ("qemu-img create -q -f vmdk image 1G", "", "not a disk in the format qcow2 or raw"),
        ("echo disk | xz >image", "", "it is compressed"),
        (f"head -c 20M {IMAGES}/ubuntu.qcow2 >image", "", "damaged or incomplete"),
        (":", "", "neither a known name nor a file: give debian-12, debian-13"),
        (":", f"--system {URL}/ubuntu.qcow2#sha256={'0' * 64}", f"not {'0' * 64}, and was deleted"),
        (":", f"--system {URL}/missing#sha256={'0' * 64}", "404"),
        (":", f"--system {URL}/ubuntu.qcow2", "so that the download can be checked"),
        ("touch image", "--light", "create it without --light"),
        ("touch image", "--orchestrator swarmd", "use the orchestrator engine"),
        ("touch image", "--engine-version 28", "leave the version out"),
        ("touch image", "--file-server", "cannot be the file server"),
        ("touch image; echo 'packages: [tree]' >data", "--user-data data", "begin them with the line #cloud-config"),
        ("touch image", "--user-data data", "cannot read the user data"),
    ],
    ids=lambda value: re.sub(r"\W+", "-", value.replace(str(IMAGES), ""))[-24:],
)
def test_what_cannot_boot_is_refused_with_its_reason(preparation: str, options: str, message: str) -> None:
    sh(preparation)
    assert message in sh(f"machine create --system image {options} n1", fails=True)
    assert remains() == ""


def test_a_disk_whose_uefi_loader_does_not_start_fails_quickly() -> None:
    sh(FIRMWARE.format("BOOTX64 EFI"))
    assert "found no UEFI boot loader" in sh("machine create --no-engine --system image n1", fails=True)
    assert sh("setsid --wait virsh -q vol-list swarmlab | grep n1 || :") == ""


def test_missing_checksums_are_named() -> None:
    assert "SHA512SUMS: curl" in sh(f"SWARMLAB_SYSTEM_MIRROR={URL}/missing machine create --system debian-13 n1", fails=True)
    assert remains() == ""


def test_a_digest_must_match_as_a_whole_although_the_image_is_in_the_cache() -> None:
    sh("machine image system ubuntu-24.04")
    assert "Downloading" not in sh(f"machine image system {URL}/other#sha256={digest('ubuntu')}")
    assert "its digest begins like" in sh(f"machine image system {URL}/other#sha256={digest('ubuntu')[:12]}{'0' * 52}", fails=True)


def test_validate_objects_to_the_image_and_to_the_user_data() -> None:
    sh(FIRMWARE.format("BOOTAA64EFI"))
    Path("lab.yaml").write_text("name: wrong\nmachines:\n  a: {system: image}\n  b: {system: debian-13, userData: missing}\n")
    first, second = sh("lab validate lab.yaml", status=1).split("\n")[:2]
    assert first.startswith("lab.yaml:3:") and "is for another processor" in first
    assert second.startswith("lab.yaml:4:") and "cannot read the user data" in second


def test_a_system_for_newer_processors_is_refused_only_where_it_would_crash(publisher: Publisher) -> None:
    publisher.limit = 1
    output = sh("machine create --system rocky-9 n1", fails=True)
    is_old = sh("lab advise") == "light" and " version 7." in sh("qemu-system-x86_64 --version")
    assert ("needs a processor of the level x86-64-v2" in output) == is_old == (publisher.starts == [])
    Path("lab.yaml").write_text("{name: list, managers: 1}")
    output = sh("lab run lab.yaml --system rocky-9,debian-12", fails=True)
    assert ("needs a processor of the level x86-64-v2" in output) == is_old == (publisher.starts == [])
