import FoundationEssentials
import Processes

/// Runs `nft`, which applies each script atomically.
public struct NFTCommand: Sendable {
    private let program: FilterProgram
    private let transactions: LocalTransactionTracker

    /// - Parameters:
    ///   - program: The command line, to run `nft` in a network namespace.
    ///   - transactions: Registers each transaction before it starts.
    public init(
        _ program: FilterProgram = FilterProgram(["nft"]), transactions: LocalTransactionTracker = LocalTransactionTracker()
    ) {
        self.program = program
        self.transactions = transactions
    }

    /// Applies a script in one transaction.
    ///
    /// - Throws: `NFTablesError`. The rules are unchanged then, except after a timeout, when the script may have been applied.
    public func apply(_ script: String) async throws {
        do {
            try await run(["-f", "-"], script, onStart: transactions.begin)
        } catch {
            // The kernel may or may not announce this transaction.
            transactions.reset()
            throw error
        }
    }

    /// Replaces the kernel's table in one transaction.
    ///
    /// - Parameter earlier: The expected current table; nil if unknown. With it, only the differences are applied.
    /// - Throws: `NFTablesError`. The old table remains then, except after a timeout.
    public func put(_ table: Table, after earlier: Table? = nil) async throws {
        if table == earlier {
            let name = "\(table.name)"
            if await transactions.areIntact("\(table.family) \(name)", tables: [name], check: { await holds(table) }) { return }
        } else if let earlier, let changes = table.changes(from: earlier) {
            do {
                return try await apply(changes)
            } catch is NFTablesError {
                // The kernel's table is not the expected one. Replace it.
            }
        }
        try await apply(table.script)
    }

    /// Validates a script without applying it.
    public func check(_ script: String) async throws { try await run(["-c", "-f", "-"], script) }

    /// Returns true if the kernel's table has at least as many rules and elements as this one. A firewall that restarts may have
    /// flushed them. Returns false if `nft` fails.
    public func holds(_ table: Table) async -> Bool {
        if table.isEmpty { return true }
        guard let outcome = try? await program.run(["-j", "list", "table", "\(table.family)", "\(table.name)"]),
            outcome.succeeded,
            let listing = try? JSONDecoder().decode(TableListing.self, from: outcome.standardOutput)
        else { return false }
        return TableCounts(listing).cover(TableCounts(table))
    }

    private func run(
        _ arguments: [String], _ script: String, onStart: @escaping @Sendable (UInt32) -> Void = { _ in }
    ) async throws {
        let outcome = try await program.run(arguments, input: script, onStart: onStart)
        guard outcome.succeeded else {
            throw program.error(
                arguments, outcome.errorText.isEmpty ? "exit status \(outcome.status)" : outcome.errorText.trimmed)
        }
    }
}
