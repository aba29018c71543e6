"""The scripts and folders that people bring from Vagrant."""

import re
import subprocess
from pathlib import Path

import pytest
from harness import eventually, on, sh

# The paths and conflicts of docker/docker-ce-packaging and docker/containerd-packaging, with Debian's programs.
DOCKER_CE = r"""
package() { # NAME CONFLICTS
    mkdir -p $1/DEBIAN $1/usr/bin $1/usr/lib/systemd/system $1/usr/libexec/docker/cli-plugins
    printf 'Package: %s\nVersion: 5:28\nArchitecture: all\nMaintainer: none\nDescription: none\n' $1 >$1/DEBIAN/control
    [ -z "${2:-}" ] || printf 'Conflicts: %s\nReplaces: %s\n' "$2" "$2" >>$1/DEBIAN/control
}
mkdir packages; cd packages
image=$(machine image unpack)
tar -xf $(machine image engine 28)
package docker-ce docker.io
mv docker/dockerd docker/docker-proxy docker-ce/usr/bin
cp $image/usr/bin/tini-static docker-ce/usr/libexec/docker/docker-init
sed 's|/usr/sbin/dockerd|/usr/bin/dockerd|' $image/usr/lib/systemd/system/docker.service >docker-ce/usr/lib/systemd/system/docker.service
cp $image/usr/lib/systemd/system/docker.socket docker-ce/usr/lib/systemd/system
printf '#!/bin/sh\nsystemctl daemon-reload; systemctl restart docker.socket docker.service\n' >docker-ce/DEBIAN/postinst
chmod +x docker-ce/DEBIAN/postinst
package docker-ce-cli docker-cli
mv docker/docker docker-ce-cli/usr/bin
package containerd.io 'containerd, runc'
cp $image/usr/bin/containerd* $image/usr/bin/ctr $image/usr/lib/swarmlab/runc containerd.io/usr/bin
cp $image/usr/lib/systemd/system/containerd.service containerd.io/usr/lib/systemd/system
mkdir -p containerd.io/etc/containerd; echo 'disabled_plugins = ["cri"]' >containerd.io/etc/containerd/config.toml
echo /etc/containerd/config.toml >containerd.io/DEBIAN/conffiles
package docker-compose-plugin
printf '#!/bin/sh\necho own plugin\n' >docker-compose-plugin/usr/libexec/docker/cli-plugins/docker-compose
chmod +x docker-compose-plugin/usr/libexec/docker/cli-plugins/docker-compose
for name in docker-ce docker-ce-cli containerd.io docker-compose-plugin; do dpkg-deb -Znone --build $name $name.deb; rm -r $name; done
"""


@pytest.mark.parametrize("orchestrator", ["swarmd", "engine"])
def test_dockers_own_packages_replace_debians(orchestrator: str) -> None:
    sh(DOCKER_CE)
    install = "apt-get install -y /vagrant/*.deb"
    if orchestrator == "swarmd":
        Path("install.sh").write_text(install.replace("/vagrant", "/var/tmp/packages") + "\ndocker run --rm hello-world\n")
        sh("machine create --provision-file packages:/var/tmp/packages --provision-script install.sh n1")
    else:
        sh("machine create --orchestrator engine --engine-opt debug --share packages:/vagrant:ro n1")
        on("n1", f"sudo DEBIAN_FRONTEND=noninteractive {install} </dev/null")
        sh("machine restart n1")
    assert on("n1", "docker version --format '{{.Server.Version}}'; docker-compose").replace("+dfsg4", "") == "28.5.2\nown plugin"
    on("n1", "docker swarm init; docker service create --quiet --name web whoami")
    assert "runs Docker 20.10" in sh("machine upgrade --engine-version 20.10 n1")


def test_the_usual_first_lines_have_their_effect() -> None:
    sh("ssh-keygen -q -t ed25519 -N '' -f key; mkdir app; echo text >f; echo text >app/f; echo '{\"log-driver\": \"local\"}' >daemon.json")
    Path("setup.sh").write_text("""\
timedatectl set-timezone Europe/Paris
localectl set-locale LANG=C.UTF-8
echo 'Banner /etc/issue.own' >/etc/ssh/sshd_config.d/own.conf
systemctl restart sshd
systemctl reload ssh
printf '%s\\n' '# proxies' 'SHOP="a $b c"' 'export SITE=d' >>/etc/environment
modprobe overlay
modprobe br_netfilter
cat /tmp/key.pub >>~docker/.ssh/authorized_keys
echo 'search example.org' >>/etc/resolv.conf
docker info --format '{{.LoggingDriver}}' >/etc/driver
""")
    Path("lab.yaml").write_text("""
name: vagrant
defaults:
  role: none
  provision:
    files: [key.pub:/tmp/key.pub, 'f:~/f', 'f:$HOME/deep/f', 'f:/opt/new/', 'app:~/app', daemon.json:/etc/docker/daemon.json]
    run: ./setup.sh
machines: {m1: , m2: }
""")
    sh("lab up lab.yaml; machine provision m2")
    assert on("m2", "timedatectl show -p Timezone --value; date +%Z | grep -c CE; cat /etc/driver").split() == [
        "Europe/Paris",
        "1",
        "local",
    ]
    assert on("m2", 'echo "$SHOP/$SITE"; sudo printenv SHOP; sudo sshd -T | grep ^banner') == "a $b c/d\na $b c\nbanner /etc/issue.own"
    assert on("m1", "touch f deep/f deep/new app/f app/new; cat /opt/new/f; test -s /tmp/key.pub; ssh m2 hostname") == "text\nm2"
    for name in ["m1", "m2"]:
        assert on(name, "grep -v options /etc/resolv.conf") == "nameserver 192.168.99.1\nsearch example.org"
        options = "-q -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null -o IdentitiesOnly=yes"
        assert sh(f"ssh {options} -i key docker@$(machine ip {name}) hostname") == name
    assert "no time zone" in on("m1", "timedatectl set-timezone Europe/Pariss", fails=True)
    assert "locales-all" in on("m1", "localectl set-locale LANG=fr_FR.UTF-8", fails=True)
    assert "on the host" in on("m1", "sudo modprobe no_such_module", fails=True)


def test_provision_keeps_the_keys_that_a_user_has_added() -> None:
    sh("machine create n1")
    on("n1", "echo 'ssh-ed25519 AAAA own' >>.ssh/authorized_keys")
    sh("machine provision n1")
    assert on("n1", "grep -c . .ssh/authorized_keys; grep own .ssh/authorized_keys") == "2\nssh-ed25519 AAAA own"


def test_a_script_that_names_a_shared_folder_runs_with_it_on_each_machine() -> None:
    Path("lab.yaml").write_text("""
name: shared
defaults: {role: none, folders: '.:/vagrant', provision: {run: 'cp /vagrant/site.conf /etc/; hostname -i >/vagrant/$(hostname).ip'}}
machines: {m1: , m2: }
""")
    for text in ["first", "second"]:
        Path("site.conf").write_text(text)
        sh("rm -f *.ip; lab up lab.yaml")
        assert on("m2", "cat /etc/site.conf /vagrant/site.conf") == 2 * text
        assert sh("cat m1.ip m2.ip") == sh("machine ip m1 m2")
        sh("lab down lab.yaml")


INSTALL = """\
#!/bin/bash
set -e
usermod -aG docker vagrant
nohup python3 -m http.server 8000 >/dev/null 2>&1 &
docker run -d --name web -p 8080:80 whoami
sysctl -w net.ipv4.tcp_keepalive_time=123
iptables -A INPUT -p tcp --dport 4444 -j DROP
if [ "$1" = master ]; then
    docker swarm init --advertise-addr "$2"
else
    docker swarm join --token "$(ssh "vagrant@$2" docker swarm join-token -q worker)" "$2:2377"
fi
"""
SWARM = """
name: habits
defaults: {role: none, provision: {run: ./install.sh node 192.168.99.10}}
machines:
  master: {ip: 192.168.99.10, provision: {run: ./install.sh master 192.168.99.10}}
  a:
"""


def test_the_usual_script_for_a_swarm_has_all_its_effects() -> None:
    Path("install.sh").write_text(INSTALL)
    Path("lab.yaml").write_text(SWARM)
    assert "warning" not in sh("lab validate lab.yaml")
    sh("lab up lab.yaml")
    assert on("master", "docker node ls --format '{{.Hostname}}'") == "a\nmaster"
    for name in ["master", "a"]:
        on(name, "curl -fsS localhost:8000 localhost:8080; sudo iptables -C INPUT -p tcp --dport 4444 -j DROP")
        assert on(name, "sysctl -n net.ipv4.tcp_keepalive_time") == "123"


def test_the_daily_commands_have_their_counterparts() -> None:
    Path("site.conf").write_text("first")
    Path("run.sh").write_text("cat /etc/site.conf >>/etc/runs\npgrep -f http.serve[r] || nohup python3 -m http.server 8123 &>/dev/null &\n")
    Path("lab.yaml").write_text(
        "{name: daily, defaults: {role: none, provision: {files: 'site.conf:/etc/', run: ./run.sh}}, machines: {a: , b: }}"
    )
    sh("lab up; echo second >site.conf")
    assert "lab provision daily" in sh("lab up", fails=True)
    sh("lab provision")
    assert "nothing to do" in sh("lab up")
    assert on("b", "cat /etc/runs") == "firstsecond"

    sh("mkdir -p 'my site'/deep; echo page >'my site'/deep/index; lab scp 'my site' a:site; lab scp a:site b:; lab scp daily b:site back")
    assert Path("back/deep/index").read_text() == "page\n"
    assert "only a, b" in sh("lab scp site.conf c:", fails=True)
    for verb, ours in [("halt", "fault stop"), ("reload", "lab up"), ("destroy", "lab down"), ("snapshot save x", "lab checkpoint")]:
        assert ours in sh(f"lab {verb}", status=64)

    with Path("forwards").open("w") as output, subprocess.Popen(["lab", "forward"], stdout=output) as forward:
        try:
            eventually(lambda: "port 8123 of b" in Path("forwards").read_text(), 60)
            for address in re.findall(r"(\S+) leads to port 8123", Path("forwards").read_text()):
                assert ".profile" in sh(f"curl -fsS {address}")
        finally:
            forward.terminate()

    address = sh("machine ip b")
    assert address in sh("lab fault stop b; lab inventory")
    assert "is not running" in sh("lab provision", fails=True)


@pytest.mark.parametrize(
    ("script", "message"),
    [
        ("cat /vagrant/missing", "No such file"),
        ("false\ntrue", "begin it with #!/bin/bash"),
        ("sysctl -w vm.max_map_count=262144", "change others on the host"),
    ],
)
def test_what_cannot_work_fails_with_the_way_out(script: str, message: str) -> None:
    Path("script.sh").write_text(script)
    assert message in sh("machine create --share .:/vagrant --provision-script script.sh n1", fails=True)
    assert sh("machine ls -q") == ""


@pytest.mark.parametrize(
    ("provision", "message"),
    [
        ("run: 'cd /srv; mkdir site; touch site/key'", "written /srv/site/key, which a shared folder hides"),
        ("files: 'lab.yaml:/srv/site/key'", "hides the copy of"),
    ],
)
def test_what_a_shared_folder_hides_is_named(provision: str, message: str) -> None:
    Path("lab.yaml").write_text(f"name: hidden\nmachines:\n  m1: {{role: none, folders: '.:/srv/site', provision: {{{provision}}}}}\n")
    assert message in sh("lab up lab.yaml")
    assert "key" not in on("m1", "ls /srv/site")


@pytest.mark.usefixtures("server")
def test_a_shared_folder_may_hide_the_files_of_a_package() -> None:
    sh("mkdir site; echo mine >site/index.html")
    sh("machine create --provision-file sources.list:/etc/apt/sources.list --provision-package apache2 --share site:/var/www/html n1")
    assert on("n1", "cat /var/www/html/index.html") == "mine"


def test_folders_can_be_read_only_and_repositories_can_be_cloned() -> None:
    sh("mkdir site src; echo mine >site/page; git init -q src/origin")
    sh("git -C src/origin -c user.name=a -c user.email=a@example.org commit -q --allow-empty -m first")
    sh("machine create --share site:/srv/site:ro --share 'src:~/src' n1")
    assert "first" in on("n1", "cd src; git clone -q origin copy; git -C copy log")
    assert "Read-only file system" in on("n1", "cat /srv/site/page; rm /srv/site/page", fails=True)
    # The host enforces it.
    writable = "sudo sed -i 's/ ro / rw /' /etc/systemd/system/shared-folder-0.service"
    sh(f'machine ssh n1 "{writable}"; machine restart n1')
    assert "Permission denied" in on("n1", "cat /srv/site/page; sudo rm /srv/site/page", fails=True)
    assert Path("site/page").read_text() == "mine\n"


@pytest.mark.parametrize("repair", ["machine start m1", "lab up lab.yaml", "machine ssh m1 true", "lab exec lab.yaml -- true"])
def test_a_server_that_has_ended_is_noticed_and_started_again(repair: str) -> None:
    Path("lab.yaml").write_text("{name: shared, machines: {m1: {role: none, folders: '.:/vagrant'}}}")
    errors = "machine ls --format '{{.Error}}'"
    sh("lab up lab.yaml; pid=$(cat $MACHINE_STORAGE_PATH/machines/m1/folders.pid); kill -KILL $pid; tail --pid=$pid -f /dev/null")
    assert "the server of its shared folders has ended" in sh(errors)
    sh(repair)
    assert sh(errors) == ""
    assert "shared" in on("m1", "cat /vagrant/lab.yaml")


@pytest.mark.parametrize(
    ("keys", "message"),
    [
        ("folders: 'missing:/data'", "no such folder"),
        ("folders: '.:/home/docker'", "would hide /home/docker/.ssh"),
        ("folders: '.:~anna/src'", "no other name is replaced"),
        ("disks: [1G, 1G, 1G, 1G, 1G, 1G, 1G, 1G, 1G]", "at most 8"),
        ("engine: {version: 25.x}", "but not 25.x"),
        ("provision: {files: 'missing:/etc/x'}", "missing does not exist"),
        ("provision: {files: 'lab.yaml:/etc/x:ro'}", "only shared folders can be read-only"),
        ("provision: {run: ./missing.sh}", "./missing.sh is no text file"),
        ("provision: {run: ../../../../../../../../dev/zero}", "of at most 4 MiB"),
        ("provision: {run: 'echo ${machine.m1.ip}'}", "use it in a step"),
    ],
)
def test_validate_objects_to_what_up_refuses(keys: str, message: str) -> None:
    Path("lab.yaml").write_text(f"name: wrong\nmachines:\n  m1: {{role: none, {keys}}}\n")
    objection = sh("lab validate lab.yaml", status=1)
    assert objection.startswith("lab.yaml:3:") and message in objection
    assert message in sh("MACHINE_LIGHT=0 lab up lab.yaml", fails=True)


def test_validate_accepts_sizes_as_people_write_them() -> None:
    Path("lab.yaml").write_text("{name: sizes, images: shop.tar, managers: {count: 1, memory: 1.5G, disk: 20Gi, disks: [10]}}")
    assert 'no image "shop.tar"' in sh("lab validate lab.yaml", status=1)
    assert "write 10G for gigabytes" in sh("lab validate --file-only lab.yaml")
