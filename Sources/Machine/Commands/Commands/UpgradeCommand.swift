import Foundation
import MachineModel

/// `upgrade`: installs the newest engine from the guest's package sources, or a chosen one.
enum UpgradeCommand {
    static let verb = Verb(
        "upgrade", usage: "Upgrade a machine to the latest version of Docker", description: Verb.severalMachines,
        flags: [.string("engine-version", usage: CreateFlags.engineVersionUsage)], run: run)

    static func run(_ session: Session) async throws -> Int32 {
        let flags = session.invocation.flags
        let source = flags.isSet("engine-version") ? try EngineSource(argument: flags.string("engine-version")) : nil
        try await Progress.show { log in
            try await session.forEachMachine { machine in
                guard try await machine.state() == .stopped else { return }
                log("Starting machine so machine can be upgraded...")
                try await machine.start(log: log)
            }
            // Before the packages, which need a mirror.
            if source == nil { try await session.machines.updateSwarmd(inSwarmsOf: session.machineNames(), log: log) }
            try await session.forEachMachine { machine in
                if let source {
                    try await machine.changeEngine(to: source, log: log)
                } else {
                    try await machine.upgrade(log: log)
                }
            }
        }
        return 0
    }
}

extension EngineSource {
    /// Parses a word of the command line.
    init(argument: String) throws {
        self = try EngineSource(argument).resolved(in: URL(filePath: FileManager.default.currentDirectoryPath))
    }
}
