import Foundation
import Processes
import Testing

/// The test environment: light machines, controlled by `scripts/environments/nodes-bed`.
enum Environment {
    /// Runs one of the environment's commands, such as `power-off node-1`.
    static func run(_ words: [String]) async throws {
        var command = Command(words[0], Array(words.dropFirst()))
        command.timeout = .seconds(100)
        let result = try await command.run()
        try #require(result.succeeded, "\(words): \(result.text)\(result.errorText)")
    }
}

/// A machine of the test environment.
struct Host: Sendable, Equatable {
    /// Starts at 1.
    let number: Int
    var name: String { "node-\(number)" }
    var address: String { "10.77.0.\(10 + number)" }

    /// Runs a shell command on this host and returns its result, even if it failed.
    func attempt(_ line: String, input: String? = nil) async throws -> CommandResult {
        // Tests expect the texts of the guest image's client, whatever the version of the engine.
        var command = Command("on", [name, "sh", "-c", "docker() { /usr/bin/docker \"$@\"; }\n\(line)"])
        command.input = input.map { Data($0.utf8) }
        command.timeout = .seconds(60)
        do {
            return try await command.run()
        } catch CommandError.timedOut(_, let time) {
            throw CommandError.timedOut(command: "\(name): \(line)", after: time)
        }
    }

    /// Runs a shell command on this host and returns its output without the final newline.
    ///
    /// - Throws: `CommandError.failed` if the command fails.
    @discardableResult
    func sh(_ line: String, input: String? = nil) async throws -> String {
        let result = try await attempt(line, input: input)
        guard result.succeeded else {
            throw CommandError.failed(command: "\(name): \(line)", status: result.status, message: result.errorText)
        }
        return result.text.hasSuffix("\n") ? String(result.text.dropLast()) : result.text
    }

    /// Changes `daemon.json` with a filter of jq. The engine does not restart.
    func configureEngine(_ filter: String) async throws {
        try await sh("jq '\(filter)' /etc/docker/daemon.json >/tmp/daemon.json && cp /tmp/daemon.json /etc/docker/")
    }

    /// Ends swarmd as in a crash, and keeps systemd from restarting it.
    func killSwarmd() async throws { try await sh("pkill -KILL -x swarmd; systemctl stop swarmd") }
    func stopSwarmd() async throws { try await sh("systemctl stop swarmd") }
    func startSwarmd() async throws { try await sh("systemctl start swarmd") }

    /// Expects a command to fail with this text after `Error response from daemon: `.
    func refuses(_ line: String, _ text: String, at location: SourceLocation = #_sourceLocation) async throws {
        try await fails(line, "Error response from daemon: " + text, at: location)
    }

    /// Expects a command to fail with exactly this text.
    func fails(
        _ line: String, _ text: String, input: String? = nil, at location: SourceLocation = #_sourceLocation
    ) async throws {
        let result = try await attempt(line, input: input)
        #expect(!result.succeeded, "\(name): \(line): \(result.text)", sourceLocation: location)
        let said = result.errorText.trimmingCharacters(in: .whitespacesAndNewlines)
        #expect(said == text, "\(name): \(line)", sourceLocation: location)
    }

    /// Runs a Python program on this host, in which `client` is a docker-py client, and expects it to succeed.
    func python(_ program: String, at location: SourceLocation = #_sourceLocation) async throws {
        let nodes = try #require(ProcessInfo.processInfo.environment["NODES"])
        let opening = """
            import docker, docker.errors, docker.types
            client = docker.DockerClient(base_url="unix://\(nodes)/\(name)/run/docker.sock", version="auto")

            """
        // docker-py may be installed for the system's Python only.
        var command = Command(
            "sh", ["-c", "for p in python3 /usr/bin/python3; do $p -c 'import docker' && exec $p -; done; exit 9"])
        command.input = Data((opening + program).utf8)
        command.timeout = .seconds(60)
        let result = try await command.run()
        #expect(result.succeeded, "\(result.text)\(result.errorText)", sourceLocation: location)
    }

    /// Sends a request to the Engine API of this host.
    ///
    /// - Returns: the status and the body, or the message of an error.
    /// - Throws: `CommandError.failed` with curl's exit status if there is no response within `seconds`.
    func ask(
        _ method: String, _ path: String, _ body: String? = nil, within seconds: Int = 60
    ) async throws -> (status: Int, text: String) {
        let nodes = try #require(ProcessInfo.processInfo.environment["NODES"])
        var command = Command(
            "curl",
            ["-s", "--unix-socket", "\(nodes)/\(name)/run/docker.sock", "--max-time", "\(seconds)", "-X", method]
                + ["-w", "\n%{http_code}", "http://engine\(path)"])
        if let body {
            command.arguments += ["-H", "Content-Type: application/json", "--data-binary", "@-"]
            command.input = Data(body.utf8)
        }
        let answer = try await command.output()
        let lines = answer.split(separator: "\n", omittingEmptySubsequences: false)
        let text = lines.dropLast().joined(separator: "\n")
        let status = try #require(lines.last.flatMap { Int($0) }, "\(answer)")
        let error = try? JSONDecoder().decode([String: String].self, from: Data(text.utf8))
        return (status, status < 400 ? text : error?["message"] ?? text)
    }
}
