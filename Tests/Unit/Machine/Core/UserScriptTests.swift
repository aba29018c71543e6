import Testing

@testable import MachineModel

struct UserScriptTests {
    @Test(arguments: [
        "apt-get install -y postgresql\necho '10.9.9.9 database' >>/etc/hosts",
        "#!/usr/bin/env bash\r\nset -e\r\n# costs $5\r\nsudo apt-get update && sudo DEBIAN_FRONTEND=noninteractive apt-get install -y \\\r\n  git",
        "cat /etc/key | gpg --dearmor -o /etc/apt/keyrings/a.gpg >/dev/null 2>&1",
    ])
    func `a script that only writes files runs once`(text: String) { #expect(UserScript(text).suitsLayer) }

    @Test(arguments: [
        "nohup sleep 9 &", "echo a &", "docker run -d nginx", "sysctl -w net.ipv4.ip_forward=1",
        "echo 1 >/proc/sys/vm/overcommit_memory",
        "iptables -A INPUT -j DROP", "mount -a", "swapoff -a", "systemctl start redis", "ssh manager cat token",
        "touch /tmp/ready",
        "curl -o token manager:8000/token", "echo $(hostname) >/etc/name", "cp /etc/hostname /etc/name", "ssh-keygen -f /etc/key",
        "curl https://get.docker.com | sh", "echo a; docker swarm init", "apt-get update || reboot", "#!/usr/bin/python3\nset",
        "cat <(ip address) >/etc/address", "sudo -u docker ./start", "PATH=/opt/bin server",
    ])
    func `any other script runs on each machine`(text: String) { #expect(!UserScript(text).suitsLayer) }

    @Test(arguments: [
        "curl -fsS -o /srv/release https://example.org/release", "wget example.org/a", "git clone https://example.org/a",
        "pip install flask", "npm install -g pm2", "docker pull redis", "docker run -d redis", "python3 -c 'import urllib'",
        "cat </dev/tcp/example.org/80", "cat </dev/'tcp'/example.org/80", "/opt/fetch", "bash /root/setup.sh", ". /root/setup.sh",
        "#!/usr/bin/python3\nset", "echo \"$(fetch a)\" >/etc/a", "echo `fetch a`", "cat <(fetch a)", "$TOOL a", "A=$(fetch a)",
        "true && sudo fetch a", "if true; then fetch a; fi", "echo a # \\\nfetch a", "echo '\n#'; fetch a",
        "cat <<END\n$(fetch a)\nEND", "cat <<END\na\nEND\nfetch a", "cat() { fetch a; }; cat", "gpg --recv-keys 1234",
        "dnf install -y https://example.org/a.rpm", "tar -xf server:/a.tar", "sed -i 'e fetch a' /etc/a",
        "echo 'deb https://vendor.example stable main' >/etc/apt/sources.list.d/a.list; apt-get install a",
        "export PATH=/opt/bin; cat a", "systemctl enable --now fetch", "systemctl start fetch", "snap install a",
    ])
    func `a script that may download something is never cached`(text: String) {
        #expect(UserScript(text).possibleDownload != nil)
        #expect(!UserScript(text).suitsLayer)
    }

    @Test(arguments: [
        "echo $(hostname) >/etc/name", "sysctl -w net.ipv4.ip_forward=1 2>&1 # curl", "sed -i 's/a|b/c/; s/d/f/' /etc/file",
        "cat >/etc/motd <<'END'\nWelcome; curl is not installed\nEND\napt-get install -y git",
        "for name in a b; do\n  if ! id \"$name\"; then useradd \"$name\"; fi\ndone",
    ])
    func `a script that fetches only packages leaves its lab cacheable`(text: String) {
        #expect(UserScript(text).possibleDownload == nil)
    }

    @Test func `the arguments of a script may download something`() {
        #expect(UserScript("touch $1", arguments: "a").possibleDownload == nil)
        #expect(UserScript("touch $1", arguments: "$(fetch a)").possibleDownload == "fetch a")
    }

    @Test(arguments: [
        ("#cloud-config\npackages:\n- git\nusers: [default]", nil), ("#!/bin/sh\ntouch /etc/a", nil),
        ("#cloud-config\nruncmd:\n  - fetch a", "runcmd:"), ("#!/bin/sh\nfetch --password secret", "fetch"),
        ("#include\nhttps://example.org/a", "#include"), ("#cloud-config\n  runcmd: [fetch a]", "runcmd: [fetch"),
    ])
    func `user data are checked like scripts`(text: String, download: String?) {
        var request = CreateRequest(name: "a")
        request.userData = .text(text)
        #expect(request.possibleDownload == download)
    }

    @Test func `scripts keep their order`() {
        var request = CreateRequest(name: "a")
        request.customization.scripts = ["apt-get install redis", "docker run -d redis", "touch /etc/done"]
        #expect(request.sharedCustomization.scripts == ["apt-get install redis"])
        #expect(request.ownScripts == ["docker run -d redis", "touch /etc/done"])
    }

    @Test func `a call has a path and arguments, but no further command`() {
        #expect(UserScript(" ./a.sh  node '10.0.0.1' $(hostname)\n").call?.arguments == "node '10.0.0.1' $(hostname)")
        #expect(UserScript("../a.sh").call?.path == "../a.sh")
        for text in ["./a.sh && ./b.sh", "./a.sh\n./b.sh", "./a.sh >log", "a.sh"] { #expect(UserScript(text).call == nil) }
    }

    @Test(arguments: [
        ("usermod -aG docker vagrant", true), ("ssh vagrant@manager true", true), ("cp a /home/vagrant/", true),
        ("adduser vagrant docker", true), ("cat /vagrant/token", false), ("# for vagrant\ntrue", false),
        ("useradd -m vagrant\nchown vagrant a", false),
    ])
    func `the user vagrant is added for scripts that expect it`(text: String, isAdded: Bool) {
        #expect(UserScript(text).needsVagrantUser == isAdded)
    }
}
