import Foundation
import Processes
import SeededRandom
import Testing

@testable import MachineCore
@testable import MachineModel

/// Replaces `ssh` by a script, which is called as `ssh -E LOG …`.
@Suite struct SSHClientTests {
    private let folder: TemporaryFolder

    init() throws { folder = try TemporaryFolder() }

    /// - Parameter script: `$log` is the log's path, `$call` the number of the call.
    private func client(_ script: String, host: String = "192.0.2.1") async throws -> SSHClient {
        let program = folder.url.appending(path: "ssh").path
        // Another process writes the file: while this one has it open, programs that start at the same time would keep it busy.
        var write = Command("sh", ["-c", "cat > \"$0\"; chmod 700 \"$0\"", program])
        let text = """
            #!/bin/sh
            log=$2
            echo >> '\(folder.url.path)/calls'
            call=$(wc -l < '\(folder.url.path)/calls')
            \(script)
            """
        write.input = Data(text.utf8)
        try await write.output()
        var client = SSHClient(
            DriverConfiguration(machineName: "n1", sshUser: "docker", sshKeyPath: "", storePath: ""), folder: folder.url)
        client.host = host
        client.program = program
        client.pause = .zero
        return client
    }

    private var calls: Int { (try? Data(contentsOf: folder.url.appending(path: "calls")))?.count ?? 0 }

    @Test func `a connection that could not be made is repeated`() async throws {
        let client = try await client(
            """
            [ $call = 3 ] || { echo 'Connection timed out during banner exchange' > "$log"; exit 255; }
            echo 'Authenticated to 192.0.2.1 ([192.0.2.1]:22) using "publickey".' > "$log"
            cat; exit 7
            """)
        let result = try await client.run("x", input: Data("typed".utf8))
        #expect(result == CommandResult(status: 7, standardOutput: Data("typed".utf8)))
        #expect(calls == 3)
    }

    @Test func `a command that may have started is not repeated`() async throws {
        let client = try await client("echo 'Authenticated to 192.0.2.1' > \"$log\"; echo half; exit 255")
        #expect(try await client.run("x") == CommandResult(status: 255, standardOutput: Data("half\n".utf8)))
        #expect(calls == 1)
    }

    /// Linux limits an argument of a program to 128 KiB.
    @Test func `a command can have any length`() async throws {
        let client = try await client("for last; do :; done; exec sh -c \"$last\"")
        let comment = String(repeating: "x", count: 200_000)
        let result = try await client.run("cat; exit 7 # \(comment)", input: Data("typed".utf8))
        #expect(result == CommandResult(status: 7, standardOutput: Data("typed".utf8)))
    }

    /// A client whose machine has a shared connection.
    private func connectedClient(_ script: String) async throws -> SSHClient {
        var client = try await client(script)
        client.sharesConnection = true
        let machine = folder.url.appending(path: "n1")
        client.knownHosts = SSHClient.knownHosts(in: machine)
        try FileManager.default.createDirectory(at: machine, withIntermediateDirectories: true)
        let socket = machine.appending(path: "ssh")
        try Data().write(to: socket)
        return client
    }

    @Test func `a command on the shared connection needs one call`() async throws {
        let client = try await connectedClient("case \"$*\" in *ControlMaster=auto*) echo half; exit 255;; esac")
        #expect(try await client.run("x") == CommandResult(status: 255, standardOutput: Data("half\n".utf8)))
        #expect(calls == 1, "a command that may have started is not repeated")
    }

    @Test func `a login that replaces a broken shared connection is repeated`() async throws {
        let client = try await connectedClient(
            "[ $call = 1 ] || { echo in; exit 0; }; echo 'ssh: connect to host: Connection refused' > \"$log\"; exit 255")
        #expect(try await client.run("x").text == "in\n")
        #expect(calls == 2)
    }

    @Test(arguments: [
        ("ssh: connect to host 192.0.2.1 port 22: Connection refused", 3),
        ("docker@192.0.2.1: Permission denied (publickey).", 1),
        ("Host key verification failed.", 1),
    ])
    func `the error contains ssh's reason`(reason: String, attempts: Int) async throws {
        let client = try await client("echo '\(reason)' > \"$log\"; exit 255")
        let error = await #expect(throws: SSHFailure.self) { try await client.run("x") }
        #expect(error?.description.hasPrefix("cannot log in to 192.0.2.1: \(reason)") == true)
        #expect(calls == attempts)
    }

    @Test func `any log of ssh can be parsed`() {
        let pieces = [
            "Authenticated to ", "\n", "\r", "\u{1B}[2J", "\0", "Permission denied", "é", "Warning: Permanently added",
            "\u{202E}", " ",
            String(repeating: "x", count: 5000),
        ]
        for seed: UInt64 in 1...500 {
            var random = SeededRandom(seed: seed)
            let log = (0..<Int.random(in: 0...30, using: &random)).map { _ in pieces.randomElement(using: &random) ?? "" }
                .joined()
            guard let failure = SSHFailure(host: "h", log: log, knownHosts: folder.url) else {
                #expect(log.contains("Authenticated to "), "seed \(seed)")
                continue
            }
            #expect(failure.description.utf8.count < 5000 && !failure.description.contains("\u{1B}"), "seed \(seed)")
        }
    }

    @Test func `each machine has its own known hosts`() async throws {
        let key = try await SSHClient.makeHostKey(in: folder.url, address: "192.0.2.1")
        let known = SSHClient.knownHosts(in: folder.url)
        #expect(try String(contentsOf: known, encoding: .utf8) == "192.0.2.1 \(key.publicKey)")
        #expect(try FileManager.default.contentsOfDirectory(atPath: folder.url.path) == ["known_hosts"])
        let settings = SSHClient.settings(knownHosts: [known, URL(filePath: "/a b/50%/known_hosts")])
        #expect(settings.contains("UserKnownHostsFile=\"\(known.path)\" \"/a b/50%%/known_hosts\""))
        // ssh itself accepts the settings.
        let parsed = try await Command("ssh", SSHClient.options(knownHosts: [known]) + ["-G", "192.0.2.1"]).output()
        #expect(parsed.contains("userknownhostsfile \(known.path)\n") && parsed.contains("stricthostkeychecking accept-new"))
        #expect(parsed.contains("loglevel ERROR\n"), "ssh must say why a connection fails")
    }

    @Test func `any path can be used in ssh's settings`() async throws {
        let path = "/a b/c'd/\"e\"/f\\g/50%h,#.pem"
        let setting = "UserKnownHostsFile=\(SSHClient.quote(path))"
        let parsed = try await Command("ssh", ["-F", "/dev/null", "-o", setting, "-G", "192.0.2.1"]).output()
        #expect(parsed.contains("userknownhostsfile \(path)\n"))
    }

    // MARK: Driver generic

    @Test func `the state of a host is asked at its engine first`() async throws {
        let engine = try TCPListener()
        let client = try await client("exit 0", host: "127.0.0.1")
        #expect(try await GenericDriver(client: client, enginePort: engine.port).state() == .running)
        #expect(calls == 0)
    }

    @Test(arguments: [
        ("exit 0", MachineState.running), ("echo 'x: Permission denied (publickey).' > \"$log\"; exit 255", .running),
        ("echo 'ssh: connect to host x port 22: No route to host' > \"$log\"; exit 255", .stopped),
    ])
    func `a host without an engine runs if its SSH server answers`(script: String, state: MachineState) async throws {
        let client = try await client(script, host: "127.0.0.1")
        // A port that is free now could soon belong to another test.
        let port = 1
        #expect(try await GenericDriver(client: client, enginePort: port).state() == state)
        #expect(calls == 1)
    }

    @Test func `a slow SSH server counts as an answer`() async throws {
        let server = try TCPListener()
        defer { withExtendedLifetime(server) {} }
        var client = try await client("exec sleep 20", host: "127.0.0.1")
        client.port = server.port
        let isSlow = await client.isAnswered(within: .milliseconds(100))
        client.port = try TCPListener().port
        let isGone = await !client.isAnswered(within: .milliseconds(100))
        #expect(isSlow && isGone)
    }
}

/// A port of the loopback interface that accepts connections until this object is released.
private final class TCPListener: Sendable {
    let port: Int
    private let descriptor: Int32

    init() throws {
        descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
        var address = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        address.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
        var size = socklen_t(MemoryLayout<sockaddr_in>.size)
        let (descriptor, length) = (descriptor, size)
        let status = withUnsafeMutablePointer(to: &address) {
            $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                bind(descriptor, $0, length) + listen(descriptor, 8) + getsockname(descriptor, $0, &size)
            }
        }
        port = Int(UInt16(bigEndian: address.sin_port))
        try #require(status == 0)
    }

    deinit { close(descriptor) }
}
