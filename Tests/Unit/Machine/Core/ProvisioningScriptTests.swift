import Foundation
import Processes
import SeededRandom
import Testing

@testable import MachineCore
@testable import MachineModel

@Suite struct ProvisioningScriptTests {
    private func script(_ options: EngineOptions = EngineOptions()) -> ProvisioningScript {
        ProvisioningScript(
            hostname: "n1", login: ("docker", "ssh-rsa AAAA"), nameServer: "192.168.99.1", authority: "CA",
            certificate: "CERT", key: "KEY",
            engine: EngineConfiguration(provider: "virtualbox", options: options, mirror: "http://192.168.99.1:5000"))
    }

    /// Returns the script's functions, and its call of one.
    private func call(of function: String, in script: ProvisioningScript) throws -> String {
        let text = try script.text()
        return ProvisioningScript.program([
            String(try #require(text.split(separator: "\n").last { $0.hasPrefix("\(function) ") }))
        ])
    }

    @Test func `the script is valid shell syntax`() async throws {
        var options = EngineOptions()
        options.arbitraryFlags = ["mtu=1400"]
        for options in [options, EngineOptions()] {
            for hasTLSProxy in [true, false] {
                var script = script(options)
                script.settings.hasTLSProxy = hasTLSProxy
                script.settings.daemon = #"{"labels": ["it's"]}"#
                var command = Command("sh", ["-n"])
                command.input = Data(try script.text().utf8)
                #expect(try await command.run().succeeded)
            }
        }
    }

    /// Runs the part of the script that changes /etc/hosts, on a copy.
    @Test(arguments: [
        ("127.0.1.1 node", "192.168.99.100", "192.168.99.100 n1.example n1"), ("127.0.1.1 node", nil, "127.0.1.1 n1.example n1"),
        ("192.168.99.100 n1.example n1", "192.168.99.100", "192.168.99.100 n1.example n1"),
        ("192.168.99.100 registry", "192.168.99.100", "192.168.99.100 registry\n192.168.99.100 n1.example n1"),
    ])
    func `a machine's name has the address that other machines reach`(_ before: String, _ address: String?, _ after: String)
        async throws
    {
        let folder = try TemporaryFolder()
        var script = script()
        (script.hostname, script.address) = ("n1.example", address)
        let call = try call(of: "set_hosts_line", in: script)
        var shell = Command("sh", ["-es"])
        shell.directory = folder.url
        shell.input = Data(
            "echo '127.0.0.1 localhost\n\(before)' >hosts\n\(call)".replacing(
                "/etc/hosts", with: "hosts"
            ).utf8)
        let result = try await shell.run()
        #expect(result.succeeded, "\(result.errorText)")
        #expect(try String(contentsOf: folder.url.appending(path: "hosts"), encoding: .utf8) == "127.0.0.1 localhost\n\(after)\n")
    }

    /// Runs the part of the script that applies the engine's options, with a `dockerd` that refuses them.
    @Test func `options that the engine refuses change nothing`() async throws {
        let folder = try TemporaryFolder()
        var options = EngineOptions()
        options.arbitraryFlags = ["no-such-option=1"]
        let call = try call(of: "check_options", in: script(options))
        var shell = Command("sh", ["-es"])
        shell.directory = folder.url
        shell.input = Data(
            """
            dockerd() { echo "unknown flag: $4" >&2; return 1; }
            \(call.replacing("/run/machine-daemon.json", with: "checked.json"))
            touch continued
            """.utf8)
        let result = try await shell.run()
        #expect(result.status == 1)
        #expect(result.errorText == "unknown flag: --no-such-option=1\n")
        #expect(try FileManager.default.contentsOfDirectory(atPath: folder.url.path) == ["checked.json"])
    }

    /// Runs the part of the script that starts the engine, on a host where it is neither active nor stopped.
    @Test func `an engine that is starting or has failed gets its new options`() async throws {
        let call = ProvisioningScript.program(["changed=1", "start_engine docker.service docker.socket"])
        var shell = Command("sh", ["-es"])
        shell.input = Data(
            """
            systemctl() { case $1 in is-*) return 3 ;; esac; echo "$1" >&2; }
            \(call.replacing("2>/dev/null", with: ""))
            """.utf8)
        let result = try await shell.run()
        #expect(
            result.succeeded && result.errorText == "daemon-reload\nstop\nreset-failed\nenable\nstart\n", "\(result.errorText)")
    }

    @Test func `provisioning keeps the owner's settings of the engine`() throws {
        var script = script()
        script.settings.daemon = #"{"debug": true, "labels": ["room=12"]}"#
        let file = try #require(
            try script.text().split(separator: "\n").first { $0.hasPrefix("put 644 /etc/docker/daemon.json ") })
        let text = String(decoding: try #require(Data(base64Encoded: String(file.split(separator: " ")[3]))), as: UTF8.self)
        for setting in [#""debug" : true"#, #""room=12""#, #""provider=virtualbox""#] {
            #expect(text.contains(setting), "\(text)")
        }
    }

    /// Runs the script's `put` function: twice with the same content, once with a different one.
    @Test func `rewriting the same file does not count as a change`() async throws {
        let folder = try TemporaryFolder()
        var shell = Command("sh", ["-es"])
        shell.directory = folder.url
        shell.input = Data(
            """
            \(ProvisioningScript.program([]))
            put 600 file YQ==; echo "first:$changed"; changed=
            put 600 file YQ==; echo "same:$changed"; changed=
            put 600 file Yg==; echo "other:$changed"
            """.utf8)
        #expect(try await shell.run().text == "first:1\nsame:\nother:1\n")
        #expect(try folder.mode("file") == 0o600)
    }

    /// Runs the part of the script that installs an engine, without an engine and with a `curl` that only prints its URL.
    @Test func `option values cannot run commands`() async throws {
        let folder = try TemporaryFolder()
        var options = EngineOptions()
        options.installURL = "'; touch escaped; echo $(touch escaped) `touch escaped` '\""
        let call = try call(of: "install_engine", in: script(options))
        var shell = Command("sh", ["-es"])
        shell.directory = folder.url
        shell.input = Data(
            """
            command() { return 1; }
            curl() { printf %s "$2" > url; }
            \(call)
            """.utf8)
        let result = try await shell.run()
        #expect(result.succeeded, "\(result.errorText)")
        #expect(try FileManager.default.contentsOfDirectory(atPath: folder.url.path) == ["url"])
        #expect(try String(contentsOf: folder.url.appending(path: "url"), encoding: .utf8) == options.installURL)
    }
}

@Suite struct EngineConfigurationTests {
    private func configuration(_ change: (inout EngineOptions) -> Void = { _ in }) -> EngineConfiguration {
        var options = EngineOptions()
        change(&options)
        return EngineConfiguration(provider: "virtualbox", options: options, mirror: "http://192.168.99.1:5000")
    }

    private static func all(_ options: inout EngineOptions) {
        options.labels = ["rack=1"]
        options.insecureRegistries = ["reg:5000"]
        options.registryMirrors = ["http://own:5000"]
        options.arbitraryFlags = ["mtu=1400"]
        options.environment = ["HTTP_PROXY=http://proxy:3128"]
        options.storageDriver = "overlay2"
    }

    @Test func `an engine that serves TLS gets all options as arguments`() {
        let text = configuration(Self.all).tlsDropIn()
        for words in [
            "--tlsverify", "-H tcp://0.0.0.0:2376", "--label provider=virtualbox", "--label rack=1",
            "--insecure-registry reg:5000", "--registry-mirror http://own:5000 --registry-mirror http://192.168.99.1:5000",
            "--mtu=1400", "--storage-driver overlay2", "Environment=HTTP_PROXY=http://proxy:3128",
        ] { #expect(text.contains(words), "\(words)") }
    }

    @Test func `options that the engine can reload are in daemon.json`() throws {
        let text = try configuration(Self.all).daemonJSON()
        let keys = try JSONDecoder().decode([String: [String]].self, from: Data(text.utf8))
        #expect(
            keys == [
                "labels": ["provider=virtualbox", "rack=1"], "insecure-registries": ["reg:5000"],
                "registry-mirrors": ["http://own:5000", "http://192.168.99.1:5000"],
            ])
        #expect(try configuration().daemonJSON().contains("insecure") == false)
    }

    /// The engine refuses to start if a list is in daemon.json and on its command line.
    @Test(arguments: [
        ("label=com.function=consul", "labels", "com.function=consul"), ("label rack=1", "labels", "rack=1"),
        ("--insecure-registry=reg:5000", "insecure-registries", "reg:5000"),
        ("registry-mirror=http://m", "registry-mirrors", "http://m"),
    ])
    func `options that have a list in daemon.json go there`(_ option: String, _ key: String, _ value: String) throws {
        let configuration = configuration { $0.arbitraryFlags = [option, "cluster-store=consul://10.0.0.1:8500"] }
        #expect(configuration.lists[key]?.contains(value) == true)
        #expect(configuration.localDropIn == nil)
        // On other hosts, daemon.json belongs to the owner. Only a list that is there already gets the entries.
        #expect(configuration.tlsDropIn().contains(value) && !configuration.tlsDropIn(daemonKeys: [key]).contains(value))
    }

    @Test(arguments: [
        (["HTTP_PROXY=http://p"], "NO_PROXY=192.168.99.0/24"),
        (["https_proxy=http://p", "no_proxy=a,b"], "no_proxy=a,b,192.168.99.0/24"),
        (["HTTPS_PROXY=http://p", "NO_PROXY=", "no_proxy=a"], "no_proxy=a,192.168.99.0/24"),
        (["A=b"], nil),
    ])
    func `the engine reaches the lab's registry without its proxy`(_ variables: [String], _ expected: String?) throws {
        var configuration = configuration { $0.environment = variables }
        configuration.network = try MachineSubnet("192.168.99.1/24")
        let text = try #require(configuration.localDropIn)
        #expect(text.contains("192.168.99.0/24") == (expected != nil))
        if let expected { #expect(text.contains("\nEnvironment=\(expected)\n"), "\(text)") }
        // The engine has options for proxies, too.
        configuration.options.environment = []
        configuration.options.arbitraryFlags = ["http-proxy=http://p", "no-proxy=a"]
        #expect(configuration.localDropIn?.contains("--no-proxy=a,192.168.99.0/24") == true)
    }

    @Test func `an engine that serves TLS listens on the requested port`() {
        var configuration = configuration()
        configuration.port = 2390
        #expect(configuration.tlsDropIn().contains("-H tcp://0.0.0.0:2390 "))
    }

    @Test func `only options that cannot be reloaded require a restart`() throws {
        #expect(!configuration { $0.labels = ["rack=1"] }.needsRestart)
        #expect(configuration { $0.storageDriver = "vfs" }.needsRestart)
        #expect(configuration { $0.arbitraryFlags = ["mtu=1400"] }.needsRestart)
        #expect(configuration { $0.environment = ["A=b"] }.needsRestart)
        let text = try #require(configuration(Self.all).localDropIn)
        #expect(text.contains("-H fd:// --storage-driver overlay2 --mtu=1400\n"))
        #expect(!text.contains("label") && !text.contains("2376"))
    }

    @Test func `option values cannot add lines to the systemd unit`() {
        let text = configuration { $0.labels = ["a=b c", "x=$HOME%n\"q\"", "l=1\nExecStartPre=/bin/evil"] }.tlsDropIn()
        #expect(text.contains("--label \"a=b c\""))
        #expect(text.contains("--label \"x=$$HOME%%n\\\"q\\\"\""))
        #expect(!text.contains("\nExecStartPre"))
    }
}

@Suite struct DaemonFileTests {
    private func members(_ text: String) throws -> [String: [String]] {
        try JSONDecoder().decode([String: [String]].self, from: Data(text.utf8))
    }

    @Test func `the owner's settings remain`() throws {
        let text = #"{"debug": true, "labels": ["room=12", "old=1"], "dns": ["192.0.2.1"]}"#
        let changed = try DaemonFile(text).replacing(
            ["labels": ["old=1"]], with: ["labels": ["provider=kvm"], "registry-mirrors": ["http://m"]])
        let object = try #require(try JSONSerialization.jsonObject(with: Data(changed.utf8)) as? [String: Any])
        #expect(object["labels"] as? [String] == ["room=12", "provider=kvm"])
        #expect(object["registry-mirrors"] as? [String] == ["http://m"])
        #expect(object["debug"] as? Bool == true && object["dns"] as? [String] == ["192.0.2.1"])
        #expect(try DaemonFile(changed).replacing([:], with: ["labels": ["provider=kvm"]]) == changed)
    }

    @Test func `entries that are no longer wanted disappear`() throws {
        let text = try DaemonFile(nil).replacing([:], with: ["labels": ["a=1"], "registry-mirrors": ["http://m"]])
        let changed = try DaemonFile(text).replacing(
            ["labels": ["a=1"], "registry-mirrors": ["http://m"]], with: ["labels": ["b=1"]])
        #expect(try members(changed) == ["labels": ["b=1"]])
    }

    @Test(arguments: ["{", "[]", #"{"labels": "a=1"}"#, #"{"labels": [1]}"#])
    func `a file that the engine cannot read is named`(_ text: String) {
        #expect { try DaemonFile(text).replacing([:], with: ["labels": ["a=1"]]) } throws: {
            "\($0)".contains("/etc/docker/daemon.json")
        }
    }

    @Test func `a machine's files are read as they are`() throws {
        let file = Data("{}\n".utf8).base64EncodedString()
        let settings = GuestSettings(output: "\(file)\n\n\(file)\n\n\nproxy\n")
        #expect(settings.daemon == "{}\n" && settings.hasTLSProxy)
        // A restored machine has the same files as before, and no others.
        let lines = settings.restoringScript.split(separator: "\n")
        #expect(lines.contains("put 644 /etc/hostname \(file)"))
        #expect(lines.contains { $0.hasPrefix("if [ -e \(GuestSettings.dropInPath) ]; then rm ") })
        let other = GuestSettings(output: "\n\(file)\n\n\n")
        #expect(other.daemon == nil && !other.hasTLSProxy)
    }
}

@Suite struct GuestIdentityTests {
    private func text(seed: UInt64 = 1) throws -> [String] {
        let identity = GuestIdentity(
            hostname: "n1", uuid: "233D4753-985f-4bcc-99d4-10e8883a6dfc", mac: "52:54:00:a8:63:64",
            address: "192.168.99.100/24", login: ("docker", "ssh-rsa AAAA\n"),
            hostKey: .init(privateKey: "PRIVATE", publicKey: "PUBLIC"), nameServer: nil, authority: "CA", certificate: "CERT",
            key: "KEY", engine: EngineConfiguration(provider: "kvm", options: EngineOptions(), mirror: nil))
        var random = SeededRandom(seed: seed)
        return try identity.forkText(now: Date(timeIntervalSince1970: 1_700_000_000.25), using: &random)
            .split(separator: "\n").map(String.init)
    }

    @Test func `every line is a key and a value`() throws {
        let lines = try text()
        #expect(lines.contains("time 1700000000.250000000"))
        #expect(lines.contains("machine-id 233d4753985f4bcc99d410e8883a6dfc"))
        #expect(lines.contains("address 192.168.99.100/24"))
        #expect(lines.contains("file 600 root /etc/docker/server-key.pem 4b4559"))
        #expect(lines.contains("file 600 docker /home/docker/.ssh/authorized_keys 7373682d72736120414141410a"))
    }

    @Test func `every fork gets its own random seed and engine ID`() throws {
        func values(_ key: String) throws -> Set<String> {
            Set(try (0..<20).map { try #require(text(seed: UInt64($0) * 100).first { $0.hasPrefix("\(key) ") }) })
        }
        #expect(try values("seed").count == 20)
        #expect(try values("engine").count == 20)
        #expect(try #require(text().first { $0.hasPrefix("seed ") }).count == "seed ".count + 128)
    }
}

@Suite struct ShellWordTests {
    @Test(arguments: ["plain", "", "a b", "it's", "$(id)", "`id`", "a\"b", "\\", "*", "a\nb", "'", "''", "é"])
    func `a shell reads quoted words unchanged`(_ word: String) async throws {
        let result = try await Command("sh", ["-c", "printf %s \(ShellWord.quote(word))"]).run()
        #expect(result.text == word)
    }
}
