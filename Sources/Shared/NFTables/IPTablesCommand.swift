import FoundationEssentials
import Processes

/// Reads iptables and changes its table `filter`, for the few rules that must be part of chains owned by other programs.
public struct IPTablesCommand: Sendable {
    private let list: FilterProgram
    private let restore: FilterProgram

    /// - Parameter program: The command line, to run `iptables` in a network namespace.
    public init(_ program: FilterProgram = FilterProgram(["iptables"])) {
        list = program
        restore = FilterProgram(program.command.dropLast() + ["iptables-restore"], timeLimit: program.timeLimit)
    }

    /// Returns the lines of `iptables -S`.
    public func rules(in table: String = "filter") async throws -> [String] {
        String(decoding: try await run(list, ["-t", table, "-S"]), as: UTF8.self).split(separator: "\n").map(String.init)
    }

    /// Applies commands such as `-D FORWARD -j DROP` in one transaction.
    public func apply(_ commands: [String]) async throws {
        guard !commands.isEmpty else { return }
        try await run(restore, ["--noflush"], input: (["*filter"] + commands + ["COMMIT\n"]).joined(separator: "\n"))
    }

    @discardableResult
    private func run(_ program: FilterProgram, _ options: [String], input: String = "") async throws -> Data {
        // Without waiting for the lock, `iptables` fails if another program is changing rules.
        let arguments = ["-w", "3"] + options
        let outcome = try await program.run(arguments, input: input)
        guard outcome.succeeded else { throw program.error(arguments, outcome.errorText.trimmed) }
        return outcome.standardOutput
    }
}
