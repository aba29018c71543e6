import Foundation
import LabCore
import LabFile
import MachineHost
import MachineModel

/// The machines of a student, whose programs may print without end. The labs of all students share the memory of one process.
struct StudentFleet: FleetDecorator {
    let fleet: any Fleet
    /// The most bytes that a command may print.
    var limit = 8 << 20

    var parking: (any MachineParking)? { fleet.parking }

    func run(
        _ command: String, on name: String, input: Data?, timeout: Duration, output: @escaping OutputHandler
    ) async throws -> CommandResult {
        try await OutputLimit(bytes: limit).run(output) {
            try await fleet.run(command, on: name, input: input, timeout: timeout, output: $0)
        }
    }

    func runOnHost(
        _ command: String, directory: URL, environment: LabEnvironment, input: Data?, timeout: Duration,
        output: @escaping OutputHandler
    ) async throws -> CommandResult {
        try await OutputLimit(bytes: limit).run(output) {
            try await fleet.runOnHost(
                command, directory: directory, environment: environment.adding(["MACHINE_NO_SHARE": "1"]), input: input,
                timeout: timeout, output: $0)
        }
    }

    func stream(_ command: String, on name: String, timeout: Duration, output: @escaping OutputHandler) async throws -> Int32 {
        try await OutputLimit(bytes: limit).run(output) {
            CommandResult(status: try await fleet.stream(command, on: name, timeout: timeout, output: $0))
        }.status
    }

    func create(_ request: CreateRequest, log: @escaping @Sendable (String) -> Void) async throws {
        // The lab file may have changed since the class began.
        guard request.folders.isEmpty else { throw LabError("the machines of students cannot have \"folders\"") }
        try await fleet.create(request, log: log)
    }
}
