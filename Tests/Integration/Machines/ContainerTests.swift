import Foundation
import Processes
import TestRequirements
import Testing

@testable import MachineCore
@testable import MachineCoreTests
@testable import MachineModel

/// Light machines (containers) in the test environment (scripts/environments/testbed), and everything that does not depend on a machine's kind.
@Suite(.needsLibvirt, .serialized)
struct ContainerTests {
    let store: StoreFixture

    init() throws { store = try StoreFixture(isLight: true) }

    /// Creates `n1` for the duration of the body, and checks that removing it leaves nothing behind.
    private func withMachine(_ options: String..., body: () async throws -> Void) async throws {
        let create = try await store.machine(["create"] + options + ["n1"])
        try #require(create.succeeded, "\(create.text)\(create.errorText)")
        try await body()
        let remove = try await store.machine("rm", "-y", "n1")
        #expect(remove.text.hasSuffix("Successfully removed n1\n"), "\(remove.errorText)")
        try await store.expectNothingLeft()
    }

    @Test(.timeLimit(.minutes(5))) func `machines share the image's files, but no changes`() async throws {
        let create = try await store.machine("create", "a", "b")
        try #require(create.succeeded, "\(create.text)\(create.errorText)")
        #expect(try await store.ssh("a", "sudo rm /etc/issue && docker info -f '{{.Name}} {{.Driver}}'") == "a overlay2")
        #expect(try await store.ssh("b", "ls /etc/issue; docker info -f '{{.Name}}'") == "/etc/issue\nb")
        #expect(try await store.machine("rm", "-y", "a", "b").succeeded)
        try await store.expectNothingLeft()
    }

    @Test(.timeLimit(.minutes(5))) func `a machine cannot change this computer's clock or kernel`() async throws {
        try await withMachine {
            for command in ["date -s 2001-01-01", "modprobe dummy", "sysctl kernel.panic=1", "dmesg --clear"] {
                let result = try await store.machine("ssh", "n1", "sudo \(command)")
                #expect(!result.succeeded, "\(command): \(result.text)")
            }
        }
    }

    @Test(.timeLimit(.minutes(5))) func `a machine that cannot start says why at once`() async throws {
        let create = try await store.machine("create", "--libvirt-ssh-user", "nobody2", "n1")
        #expect(!create.succeeded && create.errorText.contains("has no user \"nobody2\""), "\(create.text)\(create.errorText)")
        try await store.expectNothingLeft()
    }

    @Test(.timeLimit(.minutes(5))) func `a checkpoint has the files of a machine, but not its memory`() async throws {
        try await withMachine {
            await #expect { try await store.machines.suspend(["n1"]) { _ in } } throws: {
                "\($0)".contains("\"n1\" is a container")
            }
            let note = "docker run --rm -v notes:/notes busybox"
            _ = try await store.ssh("n1", "touch kept /dev/shm/lost; sudo rm /etc/debian_version; \(note) touch /notes/first")
            try await store.machines.checkpoint("before", of: ["n1"]) { _ in }
            await #expect(throws: MachineError.self) { try await store.machines.checkpoint("before", of: ["n1"]) { _ in } }
            await #expect(throws: MachineError.self) { try await store.machines.rewind(to: "other", of: ["n1"]) { _ in } }
            for _ in 1...2 {
                _ = try await store.ssh("n1", "mv kept later; \(note) touch /notes/second; docker rmi busybox")
                try await store.machines.rewind(to: "before", of: ["n1"]) { _ in }
                let list =
                    "ls; ls /dev/shm; ls /etc | grep debian_version; docker run --rm --pull never -v notes:/notes busybox ls /notes"
                #expect(try await store.ssh("n1", list) == "kept\nfirst")
            }
            try await store.machines.removeCheckpoint("before", of: ["n1"]) { _ in }
            await #expect(throws: MachineError.self) { try await store.machines.rewind(to: "before", of: ["n1"]) { _ in } }
        }
    }

    @Test(.timeLimit(.minutes(5))) func `swarmd runs in front of the engine, also after a restart`() async throws {
        try await withMachine("--orchestrator", "swarmd") {
            let list = "docker node ls --format '{{.Hostname}} {{.Status}}'"
            let inside = "docker swarm init >/dev/null && pidof swarmd >/dev/null && \(list)"
            #expect(try await store.ssh("n1", inside) == "n1 Ready")
            let restart = try await store.machine("restart", "n1")
            #expect(restart.succeeded, "\(restart.text)\(restart.errorText)")
            let nodes = try await store.ssh("n1", "for i in $(seq 60); do \(list) | grep Ready && exit; sleep 1; done")
            #expect(nodes == "n1 Ready")
            // If a new program does not start, the machine keeps the old one.
            let broken = try await store.machine("provision", "n1", environment: ["SWARMLAB_SWARMD": "/bin/false"])
            #expect(broken.errorText.contains("starting the new swarmd in \"n1\""), "\(broken.text)\(broken.errorText)")
            #expect(try await store.ssh("n1", "docker info -f '{{.Swarm.LocalNodeState}}'") == "active")
        }
    }

    @Test(.timeLimit(.minutes(5)), arguments: [SIGTERM, SIGKILL])
    func `an interrupted create leaves nothing behind`(_ signal: Int32) async throws {
        #expect(try await store.createAndSignal(signal) == (signal == SIGKILL ? 137 : 130))
        // The next command removes the remains of a killed create.
        #expect(try await store.machine("ls", "-q").text.isEmpty)
        try await store.expectNothingLeft()
    }

    @Test(.timeLimit(.minutes(5))) func `the docker client reaches the engine over TLS`() async throws {
        try await withMachine {
            let engine = try await store.inShell(
                "eval $(docker-machine env --shell bash n1) && docker version --format '{{.Server.Version}}'")
            #expect(engine.text.contains("."), "\(engine.errorText)")
            let names = try await store.inShell(
                "openssl x509 -in $MACHINE_STORAGE_PATH/machines/n1/server.pem -noout -ext subjectAltName")
            for name in ["DNS:n1", "DNS:localhost", "IP Address:192.168.99.100", "IP Address:127.0.0.1"] {
                #expect(names.text.contains(name))
            }
        }
    }

    @Test(.timeLimit(.minutes(5))) func `ssh passes on output and status, and scp copies files`() async throws {
        try await withMachine {
            let ssh = try await store.machine("ssh", "n1", "echo out; echo err >&2; exit 42")
            #expect(ssh == CommandResult(status: 42, standardOutput: Data("out\n".utf8), standardError: Data("err\n".utf8)))
            #expect(try await store.ssh("n1", "command -v dockerd ip iptables sysctl | wc -l") == "4")
            let copied = try await store.inShell(
                """
                cd $MACHINE_STORAGE_PATH && echo "it's \\$here" > 'a file' && docker-machine scp -q 'a file' 'n1:a file' \
                    && docker-machine scp -q 'n1:a file' back && cmp 'a file' back
                """)
            #expect(copied.succeeded, "\(copied.errorText)")
        }
    }

    @Test(.timeLimit(.minutes(5))) func `the console is logged in`() async throws {
        try await withMachine {
            let console = try await store.machine(
                "ssh", "n1", "for i in $(seq 60); do pgrep -t pts/0 -u docker -l && exit; sleep 1; done; ps -ef")
            #expect(console.text.hasSuffix(" bash\n"), "\(console.text)")
        }
    }

    @Test(.timeLimit(.minutes(5))) func `an existing host can be added over SSH`() async throws {
        try await withMachine("--orchestrator", "engine") {
            // The host is the machine itself, under another name, with an engine that serves TLS itself and has its owner's settings.
            _ = try await store.ssh(
                "n1",
                """
                sudo systemctl disable -q --now docker-tls.socket && sudo rm /etc/systemd/system/docker-tls.socket
                echo '{"labels": ["room=12"]}' | sudo tee /etc/docker/daemon.json && sudo systemctl restart docker
                """)
            let key = store.folder.url.appending(path: "key")
            try FileManager.default.copyItem(at: store.folder.url.appending(path: "machines/n1/id_rsa"), to: key)
            let host = [
                "create", "-d", "generic", "--generic-ip-address", "192.168.99.100", "--generic-ssh-user", "docker",
                "--generic-ssh-key=~/key", "--generic-engine-port", "2390",
            ]
            let home = ["HOME": store.folder.url.path]
            // A failure leaves the host as it was.
            let broken = try await store.machine(host + ["--engine-opt", "bip=nonsense", "same"], environment: home)
            #expect(!broken.succeeded && broken.errorText.contains("nonsense"), "\(broken.errorText)")
            #expect(try await store.ssh("n1", "hostname; docker info -f '{{.Labels}}'") == "n1\n[room=12]")

            let create = try await store.machine(host + ["--engine-label", "made=by-ssh", "same"], environment: home)
            try #require(create.succeeded, "\(create.text)\(create.errorText)")
            // The machine has its own copy of the key.
            try FileManager.default.removeItem(at: key)
            // systemd refuses a unit that is started too often.
            for _ in 1...3 { #expect(try await store.machine("regenerate-certs", "-f", "same").succeeded) }
            let labels = try await store.inShell("docker $(docker-machine config same) info --format '{{.Labels}}'")
            for label in ["room=12", "provider=generic", "made=by-ssh"] {
                #expect(labels.text.contains(label), "\(labels.text)\(labels.errorText)")
            }
            #expect(try await store.machine("rm", "-y", "same").succeeded)
        }
    }

    @Test(.timeLimit(.minutes(5))) func `engine options apply, or create says why not`() async throws {
        try await withMachine("--engine-opt", "label=com.function=consul", "--engine-opt", "debug=true", "--engine-env", "A=b") {
            let info = try await store.ssh("n1", "docker info -f '{{.Debug}} {{.Labels}}'")
            #expect(info.hasPrefix("true ") && info.contains("com.function=consul"), "\(info)")
            // The owner's changes of daemon.json remain.
            _ = try await store.ssh("n1", "sudo sed -i 's/com.function=consul/room=12/' /etc/docker/daemon.json")
            #expect(try await store.machine("regenerate-certs", "-f", "n1").succeeded)
            #expect(try await store.ssh("n1", "docker info -f '{{.Labels}}'").contains("room=12"))
        }
        let create = try await store.machine("create", "--engine-opt", "no-such-option=1", "n1")
        #expect(!create.succeeded && create.errorText.contains("unknown flag: --no-such-option"), "\(create.errorText)")
        #expect(!create.errorText.contains("docker-machine ssh n1"), "the machine no longer exists")
        try await store.expectNothingLeft()
    }

    @Test(.timeLimit(.minutes(5))) func `a restart ends with the engine's reason if it does not start`() async throws {
        try await withMachine("--orchestrator", "engine") {
            _ = try await store.ssh("n1", "echo '{ nonsense' | sudo tee /etc/docker/daemon.json")
            let restart = try await store.machine("restart", "n1")
            #expect(
                !restart.succeeded && restart.errorText.contains("the engine of \"n1\" does not start:"), "\(restart.errorText)")
            #expect(restart.errorText.contains("/etc/docker/daemon.json"), "\(restart.errorText)")
        }
    }

    @Test(.timeLimit(.minutes(5))) func `machines of an old store are explained`() async throws {
        let driver = #""Driver":{"IPAddress":"127.0.0.1","SSHPort":1,"EnginePort":1}"#
        for (name, text) in [("cloud", #"{"DriverName":"digitalocean",\#(driver)}"#), ("broken", "{")] {
            let folder = store.folder.url.appending(path: "machines/\(name)")
            try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
            try Data(text.utf8).write(to: folder.appending(path: "config.json"))
        }
        let list = try await store.machine("ls")
        #expect(list.text.contains("it was created elsewhere, with docker-machine's driver \"digitalocean\""), "\(list.text)")
        let remove = try await store.machine("rm", "-y", "cloud", "broken")
        #expect(!remove.succeeded && remove.errorText.contains("rm -f broken\" removes its folder"), "\(remove.errorText)")
        #expect(try await store.machine("rm", "-f", "broken").succeeded)
        #expect(try await store.machine("ls", "-q").text == "")
    }

    @Test(.timeLimit(.minutes(5))) func `scripts for boot2docker find their names and files`() async throws {
        try await withMachine {
            for command in [
                "hostname -i", "hostname -I | awk '{print $1}'", "getent hosts n1 | awk '{print $1}'",
                "ifconfig eth1 | grep 'inet addr:' | cut -d: -f2 | cut -d' ' -f1", "ifconfig eth0 | awk '/inet / {print $2}'",
                "ip -o -4 addr list eth1 | awk '{print $4}' | cut -d/ -f1",
            ] { #expect(try await store.ssh("n1", command) == "192.168.99.100", "\(command)") }
            #expect(try await store.ssh("n1", "systemctl status docker").contains("active (running)"))
            #expect(try await store.ssh("n1", "journalctl -u docker").contains("API listen on"))
            #expect(try await store.ssh("n1", "command -v git jq rsync wget nano vim dig netstat docker-compose | wc -l") == "9")
            _ = try await store.ssh(
                "n1",
                """
                sudo sed -i "s|EXTRA_ARGS='|EXTRA_ARGS='--insecure-registry reg:5000 --debug |" /var/lib/boot2docker/profile
                echo 'touch /tmp/booted' | sudo tee /var/lib/boot2docker/bootlocal.sh
                """)
            #expect(try await store.machine("restart", "n1").succeeded)
            let info = try await store.ssh("n1", "docker info -f '{{.Debug}} {{json .RegistryConfig.IndexConfigs}}'")
            #expect(info.hasPrefix("true ") && info.contains("reg:5000"), "\(info)")
            #expect(try await store.ssh("n1", "for i in $(seq 30); do ls /tmp/booted && exit; sleep 1; done") == "/tmp/booted")
            #expect(try await store.ssh("n1", "sudo /etc/init.d/docker restart && docker info -f '{{.Debug}}'") == "true")
        }
    }

    @Test(.timeLimit(.minutes(5))) func `kill is like a power failure`() async throws {
        try await withMachine {
            _ = try await store.ssh(
                "n1", "(trap 'touch ~/warned' TERM; touch ~/ready; while :; do sleep 0.1; done) >/dev/null 2>&1 </dev/null &")
            _ = try await store.ssh("n1", "until test -e ~/ready; do sleep 0.1; done")
            #expect(try await store.machine("kill", "n1").succeeded)
            #expect(try await store.machine("start", "n1").succeeded)
            #expect(try await store.ssh("n1", "ls ~") == "ready")
        }
    }

    @Test(.timeLimit(.minutes(5))) func `a stopped machine says so, and starts again`() async throws {
        try await withMachine {
            let stop = try await store.machine("stop", "n1")
            #expect(stop.succeeded, "\(stop.errorText)")
            #expect(try await store.machine("stop", "n1").errorText == "Machine \"n1\" is already stopped.\n")
            #expect(try await store.machine("ip", "n1").errorText == "Error getting IP address: Host is not running\n")
            let start = try await store.machine("start", "n1")
            #expect(start.succeeded, "\(start.text)\(start.errorText)")
            #expect(try await store.machine("start", "n1").errorText == "Machine \"n1\" is already running.\n")
        }
    }
}
