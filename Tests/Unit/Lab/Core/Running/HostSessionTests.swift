import Foundation
import LabFakes
import Testing

@testable import LabCore

/// Runs host steps in bash.
@Suite struct HostSessionTests {
    private func outputs(_ commands: [String], directory: URL = URL(filePath: "/tmp")) async throws -> [CommandResult] {
        let session = try HostSession(directory: directory)
        let fleet = FakeFleet()
        var results: [CommandResult] = []
        for command in commands {
            results.append(try await session.run(command, with: fleet, input: nil, timeout: .seconds(20), output: { _, _ in }))
        }
        return results
    }

    private func text(_ result: CommandResult?) -> String { result?.text ?? "" }

    @Test func `shell state persists between steps`() async throws {
        let results = try await outputs([
            "eval $(echo 'export DOCKER_HOST=\"tcp://192.168.99.101:2376\" DOCKER_MACHINE_NAME=\"node-01\"')",
            "plain='a  b $x \"q\"\nsecond'; greet() { echo \"hi $1\"; }; cd /usr",
            "bash -c 'echo $DOCKER_HOST'; printf '%s\\n' \"$plain\"; greet you; pwd; bash -c 'echo [$plain]'",
        ])
        #expect(text(results.last) == "tcp://192.168.99.101:2376\na  b $x \"q\"\nsecond\nhi you\n/usr\n[]\n")
    }

    @Test func `the session survives a failed step`() async throws {
        let results = try await outputs(["x=1; exit 7", "y=2; false", "echo \"$x$y\"", "if", "echo \"$x$y\""])
        #expect(results.map(\.status)[0...2] == [7, 1, 0])
        #expect(results[3].status != 0)
        #expect(text(results[2]) == "12\n")
        #expect(text(results[4]) == "12\n")
    }

    @Test func `the state file has no directory entry`() async throws {
        let file = try AnonymousFile(content: "x=1")
        #expect(file.content == "x=1")
        #expect(try FileManager.default.destinationOfSymbolicLink(atPath: file.path).hasSuffix(" (deleted)"))
    }

    @Test func `a session continues from saved state`() async throws {
        let first = try HostSession(directory: URL(filePath: "/tmp"))
        #expect(first.content == nil)
        _ = try await first.run("x='a b'; cd /usr", with: FakeFleet(), input: nil, timeout: .seconds(20), output: { _, _ in })
        let second = try HostSession(directory: URL(filePath: "/tmp"), content: first.content)
        let result = try await second.run(
            "echo \"$x\"; pwd", with: FakeFleet(), input: nil, timeout: .seconds(20), output: { _, _ in })
        #expect(text(result) == "a b\n/usr\n")
    }

    @Test func `no step sees the engine of the user, also after an unset`() async throws {
        setenv("DOCKER_HOST", "tcp://203.0.113.1:2376", 1)
        defer { unsetenv("DOCKER_HOST") }
        let show = "echo \"$DOCKER_HOST $DOCKER_CONTEXT [${LAB_COMMAND-}${LAB_STATE-}]\""
        let results = try await outputs([show, "unset DOCKER_HOST DOCKER_CONTEXT", show])
        let expected = "unix:///nonexistent/eval-lab-env-first.sock eval-lab-env-first []\n"
        #expect(results.map(text) == [expected, "", expected])
    }

    @Test func `the saved session has neither the user's variables nor copies of their secrets`() async throws {
        setenv("SESSION_TEST_TOKEN", "s3cr3t-\"$value", 1)
        setenv("SESSION_TEST_COLOUR", "turquoise", 1)
        let first = try HostSession(directory: URL(filePath: "/tmp"))
        _ = try await first.run("header=\"Bearer $SESSION_TEST_TOKEN\"", with: FakeFleet(), input: nil, timeout: .seconds(20)) {
            _, _ in
        }
        let saved = try #require(first.content)
        #expect(!saved.contains("s3cr3t") && !saved.contains("turquoise"))
        let second = try HostSession(directory: URL(filePath: "/tmp"), content: saved)
        let result = try await second.run("echo \"$header\"", with: FakeFleet(), input: nil, timeout: .seconds(20)) { _, _ in }
        #expect(result.text == "Bearer s3cr3t-\"$value\n")
    }

    /// The variables that curl and Python read first, and those of Docker.
    private static let printExceptions = "bash -c 'echo \"$no_proxy $NO_PROXY\"'"

    @Test(arguments: [
        ([:], "*,*"), (["NO_PROXY": "a.example, b"], "a.example, b,*,*"), (["no_proxy": "a.example"], "a.example,*,*"),
        (["no_proxy": "*"], "*"), (["no_proxy": "192.168.99.0/24,x"], "192.168.99.0/24,x,192.168.99.101"),
    ])
    func `host steps reach the machines without a proxy`(own: [String: String], expected: String) async throws {
        let session = try HostSession(
            directory: URL(filePath: "/tmp"), environment: LabEnvironment().adding(["no_proxy": "", "NO_PROXY": ""]).adding(own))
        let fleet = FakeFleet(machines: ["a"])
        func exceptions() async throws -> String {
            try await session.run(Self.printExceptions, with: fleet, input: nil, timeout: .seconds(20), output: { _, _ in }).text
        }
        let value = expected.hasSuffix("*,*") ? String(expected.dropLast(3)) + "192.168.99.0/24,192.168.99.101" : expected
        #expect(try await exceptions() == "\(value) \(value)\n")
        fleet.add("b")
        let later = expected == "*" ? value : value + ",192.168.99.102"
        #expect(try await exceptions() == "\(later) \(later)\n", "a step has created a machine")
    }

    @Test func `quotes and newlines are preserved`() async throws {
        let command = """
            i=0; while [ $i -lt 3 ]; do echo "it's $(echo $i) \\"q\\" \\$x"; i=$(($i+1)); done
            cat <<'EOF'
            ${notes} `kept`
            EOF
            """
        #expect(
            text(try await outputs([command]).first) == "it's 0 \"q\" $x\nit's 1 \"q\" $x\nit's 2 \"q\" $x\n${notes} `kept`\n")
    }

    @Test(arguments: ["/usr/bin/fish", nil])
    func `SHELL is bash in every step`(own shell: String?) async throws {
        let before = ProcessInfo.processInfo.environment["SHELL"]
        defer { if let before { setenv("SHELL", before, 1) } else { unsetenv("SHELL") } }
        if let shell { setenv("SHELL", shell, 1) } else { unsetenv("SHELL") }
        #expect(try await outputs(["sh -c 'echo ${SHELL##*/}'"]).map(text) == ["bash\n"])
    }
}
