import LabCore
import MachineModel

extension StackStatus {
    /// Prints a line for each service, and the reasons of those that do not run.
    func print(in lab: Workspace, to stream: CommandContext.Stream = .output) async throws {
        let address = try await lab.machines().compactMap(\.address).first ?? ""
        for service in services {
            let state =
                service.isComplete ? Colour.green(service.hasFinished ? "has finished" : "runs") : Colour.red("does not run")
            let ports = service.ports.map { "http://\(address):\($0)" }.joined(separator: " ")
            Terminal.write(
                "\(service.name.printableLine) \(state) (\(service.running)/\(service.wanted))  \(ports)\n", to: stream)
            for line in [service.reason, service.earlierFailures].compactMap(\.self) + service.output.map({ "| \($0)" }) {
                Terminal.print("    \(line)", to: stream)
            }
        }
    }
}
