import Foundation
import LabCore
import LabFile
import MachineHost
import MachineModel

extension ComposedFleet {
    /// Returns the machines of a student, who is not trusted with the host's memory or files.
    ///
    /// - Parameter outputLimit: the most bytes that a command may print. The labs of all students share one process.
    static func forStudent(_ base: any Fleet, outputLimit: Int = 8 << 20) -> ComposedFleet {
        var fleet = ComposedFleet(base)
        fleet.shells = StudentShells(base: base.shells, limit: outputLimit)
        fleet.lifecycle = StudentLifecycle(base: base.lifecycle)
        return fleet
    }
}

private struct StudentShells: Shells {
    let base: any Shells
    let limit: Int

    func run(
        _ command: String, on name: String, input: Data?, timeout: Duration, output: @escaping OutputHandler
    ) async throws -> CommandResult {
        try await OutputLimit(bytes: limit).run(output) {
            try await base.run(command, on: name, input: input, timeout: timeout, output: $0)
        }
    }

    func runOnHost(
        _ command: String, directory: URL, environment: LabEnvironment, input: Data?, timeout: Duration,
        output: @escaping OutputHandler
    ) async throws -> CommandResult {
        try await OutputLimit(bytes: limit).run(output) {
            try await base.runOnHost(
                command, directory: directory, environment: environment.adding(["MACHINE_NO_SHARE": "1"]), input: input,
                timeout: timeout, output: $0)
        }
    }

    func stream(_ command: String, on name: String, timeout: Duration, output: @escaping OutputHandler) async throws -> Int32 {
        try await OutputLimit(bytes: limit).run(output) {
            CommandResult(status: try await base.stream(command, on: name, timeout: timeout, output: $0))
        }.status
    }

    func shell(on name: String, asRoot: Bool) async throws -> Int32 { try await base.shell(on: name, asRoot: asRoot) }

    func sshConfiguration(of name: String) async throws -> String { try await base.sshConfiguration(of: name) }

    func consoleTail(of name: String) async -> String? { await base.consoleTail(of: name) }
}

private struct StudentLifecycle: MachineLifecycle {
    let base: any MachineLifecycle

    func machines() async throws -> [FleetMachine] { try await base.machines() }

    func create(_ request: CreateRequest, log: @escaping @Sendable (String) -> Void) async throws {
        // The lab file may have changed since the class began.
        guard request.folders.isEmpty else { throw LabError("the machines of students cannot have \"folders\"") }
        try await base.create(request, log: log)
    }

    func remove(_ name: String) async throws { try await base.remove(name) }
}
