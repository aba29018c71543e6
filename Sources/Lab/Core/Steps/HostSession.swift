import Foundation
import LabFile
import Processes

/// A shell session on the host that all host steps share, as if a person typed them into one terminal. Environment, shell
/// variables and working directory persist, so that `eval $(docker-machine env node-01)` works.
///
/// Each step runs in a new bash, which restores the state of the previous one and saves its own. `SHELL` is set to bash,
/// because `docker-machine env` adapts its output to it.
package struct HostSession: Sendable {
    let directory: URL
    private let environment: LabEnvironment
    private let state: AnonymousFile

    package static let wrapper = ShellScript(
        PackageResources.step_begin_sh, PackageResources.session_sh, PackageResources.step_run_sh
    )
    .text

    /// One line that makes bash stop at the first failure.
    package static let strictness = ShellScript(PackageResources.strict_sh).text

    /// - Parameters:
    ///   - directory: the initial working directory.
    ///   - content: the saved state of an earlier session.
    init(directory: URL, environment: LabEnvironment = .init(), content: String? = nil) throws {
        self.directory = directory
        self.environment = environment
        state = try AnonymousFile(content: Secrets.ofThisProcess.restoring(content ?? "", isShell: true))
    }

    /// The session of a lab's host steps, which begins in the folder of its file.
    ///
    /// - Parameter content: nil continues the session of the set-up.
    init(of lab: Workspace, content: String?, adding variables: [String: String] = [:]) throws {
        try self.init(
            directory: lab.file.deletingLastPathComponent(), environment: lab.environment.adding(variables),
            content: (content ?? lab.lastSetupStep?.session).map { StoredSession.migrated($0, of: lab) })
    }

    /// Returns the session of a script or a test command. Docker's client reaches the first manager, unless a step has chosen an engine.
    static func forTests(of lab: Workspace, content: String?) async throws -> HostSession {
        let environment = try await lab.testEnvironment()
        let steps = try HostSession(of: lab, content: content)
        guard steps.content?.contains("\ndeclare -x DOCKER_HOST=") != true else { return steps }
        return try HostSession(directory: steps.directory, environment: environment, content: steps.content)
    }

    /// A session with the same state, which does not change this one.
    func copy() throws -> HostSession { try HostSession(directory: directory, environment: environment, content: content) }

    /// The state saved by the last step, without the user's secrets; nil before the first.
    var content: String? { state.content.flatMap { $0.isEmpty ? nil : Secrets.ofThisProcess.withholding($0, isShell: true) } }

    /// Returns the start-up file of an interactive bash that continues this session. Later steps see what was typed there.
    func startUpFile(with fleet: any Fleet) async -> String {
        Self.startUpFile(state: state.path, direct: await fleet.host.directAddresses(), environment: environment)
    }

    /// - Parameters:
    ///   - state: the path of the file with the session.
    ///   - direct: the addresses that need no proxy.
    ///   - environment: nil in a machine.
    package static func startUpFile(state: String, direct: [String], environment: LabEnvironment? = nil) -> String {
        """
        \(environment?.startUpFile ?? LabEnvironment.userStartUp)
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
        var variables = (scriptValues ?? [:]).filter {
            own[$0.key] == nil && environment[$0.key] == nil && $0.value.fitsEnvironment
        }
        variables["LAB_STRICT"] = isStrict ? Self.strictness : ""
        variables["LAB_SCRIPT"] = scriptValues == nil ? "" : "1"
        variables["LAB_STATE"] = state.path
        let file = try AnonymousFile(content: command)
        defer { withExtendedLifetime(file) {} }
        variables["LAB_COMMAND"] = file.path
        variables["LAB_DIRECT"] = await fleet.host.directAddresses().joined(separator: " ")
        return try await fleet.shells.runOnHost(
            Self.wrapper, directory: directory, environment: environment.adding(variables), input: input, timeout: timeout,
            output: output)
    }
}

extension String {
    var fitsEnvironment: Bool { utf8.count < 100_000 && !utf8.contains(0) }
}
