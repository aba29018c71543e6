import Foundation
import LabCore
import MachineModel

/// A service in the JSON of `lab wait` and `lab deploy`.
struct ServiceReport: Report {
    let service: String
    let ready: Bool
    let running: Int
    let wanted: Int
    let ports: [Int]
    let reason: String?
    let output: [String]?

    var exitStatus: Int32 { ready ? 0 : 1 }
}

extension StackStatus {
    var reports: [ServiceReport] {
        services.map {
            ServiceReport(
                service: $0.name, ready: $0.isComplete, running: $0.running, wanted: $0.wanted, ports: $0.ports,
                reason: $0.reason,
                output: $0.output.isEmpty ? nil : $0.output)
        }
    }

    /// Prints a line for each service, and the reasons of those that do not run.
    ///
    /// - Parameter start: the instant since which the connections that a closed network has refused are named; nil for none.
    func print(in lab: Workspace, refusalsSince start: Date?, to stream: CommandContext.Stream = .output) async throws {
        let address = try await lab.machines().compactMap(\.address).first ?? ""
        for service in services {
            let state =
                service.isComplete ? Colour.green(service.hasFinished ? "has finished" : "runs") : Colour.red("does not run")
            let ports = service.ports.map { "\(service.datagramPorts.contains($0) ? "udp" : "http")://\(address):\($0)" }.joined(
                separator: " ")
            Terminal.write(
                "\(service.name.printableLine) \(state) (\(service.running)/\(service.wanted))  \(ports)\n", to: stream)
            for line in [service.reason, service.earlierFailures].compactMap(\.self) + service.output.map({ "| \($0)" }) {
                Terminal.print("    \(line)", to: stream)
            }
        }
        if let start, let note = await Refusals(of: lab, since: start).note { Terminal.print(note, to: stream) }
    }
}
