import Foundation
import Processes

/// A shell session on the host that all host steps share, as if a person typed them into one terminal. Environment, shell
/// variables and working directory persist, so that `eval $(docker-machine env node-01)` works.
///
/// Each step runs in a new bash, which restores the state of the previous one and saves its own. `SHELL` is set to bash,
/// because `docker-machine env` adapts its output to it.
package struct HostSession: Sendable {
    let directory: URL
    /// Additional variables for every step.
    private let environment: [String: String]
    private let state: AnonymousFile

    package static let wrapper = ShellScript(
        PackageResources.step_begin_sh, PackageResources.session_sh, PackageResources.step_run_sh
    )
    .text

    /// One line that makes bash stop at the first failure.
    package static let strictness = ShellScript(PackageResources.strict_sh).text

    /// - Parameters:
    ///   - directory: the initial working directory.
    ///   - environment: additional variables for every step.
    ///   - content: the saved state of an earlier session.
    init(directory: URL, environment: [String: String] = [:], content: String? = nil) throws {
        self.directory = directory
        self.environment = environment
        state = try AnonymousFile(content: content ?? "")
    }

    /// The session of a lab's host steps, which begins in the folder of its file.
    init(of lab: Workspace, content: String?) throws {
        try self.init(directory: lab.file.deletingLastPathComponent(), environment: lab.hostEnvironment, content: content)
    }

    /// A session with the same state, which does not change this one.
    func copy() throws -> HostSession { try HostSession(directory: directory, environment: environment, content: content) }

    /// The state saved by the last step; nil before the first.
    var content: String? { state.content.flatMap { $0.isEmpty ? nil : $0 } }

    /// Returns the start-up file of an interactive bash that continues this session. Later steps see what was typed there.
    func startUpFile(with fleet: any Fleet) async -> String {
        Self.startUpFile(state: state.path, direct: await fleet.directAddresses())
    }

    /// - Parameters:
    ///   - state: the path of the file with the session.
    ///   - direct: the addresses that need no proxy.
    package static func startUpFile(state: String, direct: [String]) -> String {
        """
        [ ! -r ~/.bashrc ] || . ~/.bashrc
        __lab_state=\(ShellWord.quote(state)) __lab_direct=\(ShellWord.quote(direct.joined(separator: " ")))
        \(ShellScript(PackageResources.session_sh).text)
        PROMPT_COMMAND=__lab_save

        """
    }

    /// Returns the exported variables.
    func variables(with fleet: any Fleet) async throws -> [String: String] {
        let listing = try await run("env -0", with: fleet, input: nil, timeout: .seconds(60)) { _, _ in }.text
        let pairs = listing.split(separator: "\u{0}").map {
            $0.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
        }
        return Dictionary(pairs.filter { $0.count == 2 }.map { (String($0[0]), String($0[1])) }) { $1 }
    }

    /// - Parameters:
    ///   - isStrict: stops at the first failure.
    ///   - scriptValues: for a command that starts a script, which gets these and the variables of the session.
    func run(
        _ command: String, with fleet: any Fleet, isStrict: Bool = false, scriptValues: [String: String]? = nil, input: Data?,
        timeout: Duration,
        output: @escaping OutputHandler
    ) async throws -> CommandResult {
        let own = ProcessInfo.processInfo.environment
        var environment = environment.merging((scriptValues ?? [:]).filter { own[$0.key] == nil && $0.value.fitsEnvironment }) {
            old, _ in old
        }
        environment["LAB_STRICT"] = isStrict ? Self.strictness : ""
        environment["LAB_SCRIPT"] = scriptValues == nil ? "" : "1"
        environment["LAB_STATE"] = state.path
        let file = try AnonymousFile(content: command)
        defer { withExtendedLifetime(file) {} }
        environment["LAB_COMMAND"] = file.path
        environment["LAB_DIRECT"] = await fleet.directAddresses().joined(separator: " ")
        return try await fleet.runOnHost(
            Self.wrapper, directory: directory, environment: environment, input: input, timeout: timeout, output: output)
    }
}

extension String {
    var fitsEnvironment: Bool { utf8.count < 100_000 && !utf8.contains(0) }
}
