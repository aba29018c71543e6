"""Disks, folders and cards of virtual machines, across checkpoints."""

from pathlib import Path

import pytest
from harness import sh

LAB = """
name: virtual
machines:
  v1:
    role: none
    engine: {version: 28}
    disks: [1G, 400M]
    folders: site:/srv/site
    networks: [{subnet: 10.10.0.0/24, mtu: 1400}]
    provision: {files: sources.list:/etc/apt/sources.list, packages: samba}
steps:
  - on: v1
    run: |
      sudo pvcreate /dev/sdb; sudo vgcreate data /dev/sdb; sudo lvcreate -n one -L 500M data; sudo mkfs.xfs -q /dev/data/one
      sudo mkfs.ext4 -q /dev/sdc
      printf '/dev/data/one /srv/xfs xfs defaults\\n/dev/sdc /srv/ext4 ext4 defaults\\n' | sudo tee /etc/fstab
      sudo mkdir /srv/xfs /srv/ext4; sudo mount -a; echo one | sudo tee /srv/xfs/file /srv/ext4/file
      docker run --detach --name box --restart always --init --volume /srv/site:/site busybox sleep 100000
  - on: v1
    run: |
      printf '[files]\\npath = /srv/xfs\\nguest ok = yes\\n' | sudo tee -a /etc/samba/smb.conf; sudo systemctl restart smbd
      docker volume create --opt type=cifs --opt device=//10.10.0.100/files --opt o=guest,vers=3.0 smb
      docker run --rm --volume smb:/smb:nocopy busybox grep one /smb/file
  - checkpoint: running
  - {on: v1, run: &change 'echo two | sudo tee /srv/xfs/file /srv/ext4/file /srv/site/file; sync'}
  - rewind: running
  - on: v1
    run: &read |
      sync; echo 3 | sudo tee /proc/sys/vm/drop_caches >/dev/null
      echo $(cat /srv/xfs/file /srv/ext4/file /sys/class/net/eth1/mtu; docker exec box cat /site/file; docker version -f '{{.Server.Version}}')
    expect: &kept {stdout: {pattern: '^one one 1400 two 28\\.'}}
  - suspend: true
  - resume: true
  - {on: v1, run: *read, expect: *kept}
  - fault: {stop: v1}
  - checkpoint: stopped
  - fault: {start: v1}
  - {on: v1, run: *change}
  - rewind: stopped
  - fault: {start: v1}
  - {on: v1, run: *read, until: 1m, expect: *kept}
  - {on: v1, run: ip -brief address show eth1, expect: {stdout: {contains: 10.10.0.100/24}}}
"""


@pytest.mark.usefixtures("server")
def test_everything_survives_rewinds_and_restarts() -> None:
    sh("mkdir site")
    Path("lab.yaml").write_text(LAB)
    assert "further disks need a virtual machine" in sh("lab up lab.yaml", fails=True)
    sh("MACHINE_LIGHT=0 lab run lab.yaml", timeout=3000)
    assert sh("ls /var/lib/libvirt/images/swarmlab | grep -E '^(v1|swarmlab-template)' || :") == ""


def test_a_disk_takes_no_more_layers_than_libvirt_can_start() -> None:
    Path("lab.yaml").write_text("{name: deep, machines: {v1: none}}")
    sh("MACHINE_LIGHT=0 lab up lab.yaml; machine stop v1")
    output = sh("for n in $(seq 200); do lab checkpoint lab.yaml kept-$n >/dev/null; done", fails=True, timeout=1800)
    assert "libvirt supports no more" in output
    sh("machine start v1")
