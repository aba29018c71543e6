import FoundationEssentials
import Glibc
import Subprocess
import Synchronization
import SystemPackage

/// A program with its arguments, environment and input. No shell interprets the arguments.
public struct Command: Sendable {
    /// A path, or a name to find in `PATH`.
    public var executable: String
    public var arguments: [String]
    /// Changes to this process's environment; nil removes a variable.
    public var environment: [String: String?] = [:]
    /// If false, the program's environment contains only `environment`.
    public var inheritsEnvironment = true
    public var directory: URL?
    /// Standard input.
    public var input: Data?
    public var timeout: Duration?
    /// If false, the result has no output: only the handler of ``run(output:started:)`` receives it.
    public var keepsOutput = true

    public init(_ executable: String, _ arguments: [String] = []) {
        self.executable = executable
        self.arguments = arguments
    }

    /// The quoted command line, for messages.
    public var description: String {
        ([executable] + arguments).map(ShellWord.quote).joined(separator: " ")
    }
}

public enum OutputStream: Sendable, Equatable {
    case standardOutput
    case standardError
}

/// The result of a finished program.
public struct CommandResult: Sendable, Equatable {
    /// The exit status as reported by a shell: 128 + n after signal n.
    public var status: Int32
    public var standardOutput: Data
    public var standardError: Data

    public init(status: Int32, standardOutput: Data = Data(), standardError: Data = Data()) {
        self.status = status
        self.standardOutput = standardOutput
        self.standardError = standardError
    }

    public var succeeded: Bool { status == 0 }
    /// Standard output as text. Invalid UTF-8 is replaced.
    public var text: String { String(decoding: standardOutput, as: UTF8.self) }
    /// Standard error as text. Invalid UTF-8 is replaced.
    public var errorText: String { String(decoding: standardError, as: UTF8.self) }
}

public enum CommandError: Error, CustomStringConvertible, Sendable {
    case notStarted(command: String, reason: String)
    case timedOut(command: String, after: Duration)
    /// The exit status is not zero (`Command.output()` only).
    case failed(command: String, status: Int32, message: String)

    public var description: String {
        switch self {
        case .notStarted(let command, let reason): "cannot run \(command): \(reason)"
        case .timedOut(let command, let duration):
            "\(command) did not end within \(duration.components.seconds) s and was stopped"
        case .failed(let command, let status, let message):
            message.isEmpty ? "\(command) failed with exit status \(status)" : "\(command): \(message)"
        }
    }
}

extension Command {
    /// Returns the path of a program, or nil if it does not exist. Names are looked up in `PATH` and the folders of system programs.
    public static func path(of name: String) -> String? {
        let files = FileManager.default
        if name.contains("/") { return files.isExecutableFile(atPath: name) ? name : nil }
        let path = ProcessInfo.processInfo.environment["PATH"] ?? "/usr/local/bin:/usr/bin:/bin"
        // Programs such as dnsmasq are in sbin, which is often missing from PATH.
        return (path.split(separator: ":").map(String.init) + ["/usr/local/sbin", "/usr/sbin", "/sbin"])
            .map { $0 + "/" + name }
            .first { files.isExecutableFile(atPath: $0) }
    }
}

extension Command {
    /// Runs the program and returns its result.
    ///
    /// If the task is cancelled or the time limit is exceeded, the program and its child processes get SIGTERM, and SIGKILL two
    /// seconds later.
    /// - Parameters:
    ///   - output: Called with each piece of output as it arrives, on any thread.
    ///   - started: Called with the process ID before the program receives any input.
    /// - Throws: `CommandError.notStarted`, `CommandError.timedOut`, `CancellationError`.
    public func run(
        output: (@Sendable (OutputStream, Data) -> Void)? = nil, started: (@Sendable (Int32) -> Void)? = nil
    ) async throws -> CommandResult {
        guard let timeout else { return try await runCancellable(started, output) }
        return try await withThrowingTaskGroup(of: CommandResult?.self) { group in
            group.addTask { try await runCancellable(started, output) }
            group.addTask {
                try await Task.sleep(for: timeout)
                return nil
            }
            defer { group.cancelAll() }
            guard let first = try await group.next(), let result = first else {
                throw CommandError.timedOut(command: executable, after: timeout)
            }
            return result
        }
    }

    /// Runs the program and returns its standard output without the trailing newline.
    ///
    /// - Throws: The errors of `run`, and `CommandError.failed` if the exit status is not zero.
    @discardableResult
    public func output() async throws -> String {
        let result = try await run()
        guard result.succeeded else {
            throw CommandError.failed(command: executable, status: result.status, message: result.errorText.trimmed)
        }
        var text = result.text
        if text.hasSuffix("\n") { text.removeLast() }
        return text
    }

    /// Forwards cancellation only once the program has started, because Subprocess crashes if it is cancelled earlier.
    private func runCancellable(
        _ started: (@Sendable (Int32) -> Void)?, _ output: (@Sendable (OutputStream, Data) -> Void)?
    ) async throws -> CommandResult {
        try Task.checkCancellation()
        let phase = Mutex(LaunchPhase.starting)
        let task = Task {
            try await launch(output) { id in
                let isCancelled = phase.withLock { phase in
                    defer { phase = .running }
                    return phase == .cancelled
                }
                if isCancelled { throw CancellationError() }
                started?(id)
            }
        }
        return try await withTaskCancellationHandler {
            try await task.value
        } onCancel: {
            let isRunning = phase.withLock { phase in
                if phase == .starting { phase = .cancelled }
                return phase == .running
            }
            if isRunning { task.cancel() }
        }
    }

    private func launch(
        _ output: (@Sendable (OutputStream, Data) -> Void)?, started: @Sendable (Int32) throws -> Void
    ) async throws -> CommandResult {
        var options = PlatformOptions()
        options.processGroupID = 0
        options.teardownSequence = [
            .send(signal: .terminate, toProcessGroup: true, allowedDurationToNextStep: .seconds(2)),
            .send(signal: .kill, toProcessGroup: true, allowedDurationToNextStep: .milliseconds(100)),
        ]
        do {
            let outcome = try await Subprocess.run(
                configuration(options), input: .inputWriter, output: .sequence, error: .sequence
            ) { execution in
                try started(execution.processIdentifier.value)
                async let written: Void = Self.write(input ?? Data(), to: execution.standardInputWriter)
                async let errors = collect(execution.standardError, .standardError, output)
                let out = try await collect(execution.standardOutput, .standardOutput, output)
                try await written
                return (out, try await errors)
            }
            try Task.checkCancellation()
            let (out, errors) = outcome.closureResult
            return CommandResult(status: outcome.terminationStatus.shellStatus, standardOutput: out, standardError: errors)
        } catch let error as SubprocessError {
            try Task.checkCancellation()
            throw notStarted(error)
        }
    }

    /// Writes the whole input. A program may exit without reading it; its exit status then tells the reason. (With `input: .array`,
    /// Subprocess would crash: swift-subprocess issue 367.)
    private static func write(_ input: Data, to writer: StandardInputWriter) async throws {
        if !input.isEmpty {
            BrokenPipes.turnIntoErrors()
            _ = try? await writer.write([UInt8](input))
        }
        try await writer.finish()
    }

    private func collect(
        _ sequence: SubprocessOutputSequence, _ stream: OutputStream,
        _ output: (@Sendable (OutputStream, Data) -> Void)?
    ) async throws -> Data {
        var all = Data()
        for try await buffer in sequence {
            let piece = buffer.withUnsafeBytes { Data($0) }
            output?(stream, piece)
            if keepsOutput { all.append(piece) }
        }
        return all
    }
}

private enum LaunchPhase {
    case starting, running, cancelled
}

extension Command {
    func configuration(_ options: PlatformOptions) -> Configuration {
        var values: [Environment.Key: String?] = [:]
        for (name, value) in environment { if let key = Environment.Key(rawValue: name) { values[key] = .some(value) } }
        // For a name, Subprocess would start a process for each folder in PATH until one succeeds.
        let path = executable.contains("/") ? executable : Command.path(of: executable) ?? executable
        return Configuration(
            executable: .path(FilePath(path)), arguments: Arguments(arguments),
            environment: inheritsEnvironment ? .inherit.updating(values) : .custom(values.compactMapValues { $0 }),
            workingDirectory: directory.map { FilePath($0.path) }, platformOptions: options)
    }

    func notStarted(_ error: SubprocessError) -> CommandError {
        .notStarted(
            command: executable, reason: Command.path(of: executable) == nil ? "\(executable): command not found" : "\(error)")
    }
}

extension TerminationStatus {
    /// The exit status as a shell reports it: 128 + n if signal n ended the program.
    var shellStatus: Int32 {
        switch self {
        case .exited(let code): code
        case .signaled(let signal): 128 + signal
        }
    }
}

extension String {
    /// The text without whitespace at both ends.
    package var trimmed: String {
        let start = drop(while: \.isWhitespace)
        guard let end = start.lastIndex(where: { !$0.isWhitespace }) else { return "" }
        return String(start[...end])
    }
}

extension Command {
    /// Replaces this process with the program, which inherits the terminal and standard streams.
    ///
    /// - Throws: `CommandError.notStarted`. Does not return otherwise.
    public func replaceProcess() throws -> Never {
        for (name, value) in environment {
            if let value { setenv(name, value, 1) } else { unsetenv(name) }
        }
        var words: [UnsafeMutablePointer<CChar>?] = ([executable] + arguments).map { strdup($0) }
        words.append(nil)
        execvp(executable, words)
        throw CommandError.notStarted(command: executable, reason: String(cString: strerror(errno)))
    }

    /// Runs the program on this process's terminal and standard streams, and waits for it.
    ///
    /// - Returns: The exit status as a shell reports it.
    /// - Throws: `CommandError.notStarted`.
    public func runAttached() async throws -> Int32 {
        do {
            let outcome = try await Subprocess.run(
                configuration(PlatformOptions()), input: .currentStandardInput, output: .currentStandardOutput,
                error: .currentStandardError)
            return outcome.terminationStatus.shellStatus
        } catch let error as SubprocessError {
            throw notStarted(error)
        }
    }
}
