import Foundation
import LabCore
import Processes

/// The environment of one `lab` command: its machines and its output. Tests replace both.
struct CommandContext: Sendable {
    enum Stream: Sendable { case output, errors }

    /// Nil in a program without machines.
    var makeFleet: MakeFleet?
    var write: @Sendable (Stream, Data) -> Void = { stream, data in
        (stream == .output ? StandardStream.output : .errors).write(data)
    }
    /// True if progress lines may be redrawn in place.
    var isTerminal = isatty(STDOUT_FILENO) == 1 && ProcessInfo.processInfo.environment["TERM"] != "dumb"
    /// Prints a question and returns the answer; nil without a terminal.
    var ask: @Sendable (String) -> String? = { question in
        guard isatty(STDIN_FILENO) == 1 else { return nil }
        StandardStream.errors.write(question)
        return readLine() ?? ""
    }
    /// Lets a signal cancel the running command, which then cleans up. Without it, signals end the process at once.
    var catchInterruptions: @Sendable () -> Void = {}
    /// Lets the command go on if its output fails, which otherwise interrupts it.
    var outliveOutput: @Sendable () -> Void = {}
    var environment = ProcessInfo.processInfo.environment

    @TaskLocal static var current = CommandContext()
}

/// Options that select the machines.
public struct FleetOptions: Sendable {
    /// The folder of the machine store.
    public var storagePath: URL
    /// The libvirt URI; nil for the default.
    public var libvirtURI: String?
}

public typealias MakeFleet = @Sendable (FleetOptions) async throws -> any Fleet
