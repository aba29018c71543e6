import ArgumentParser
import LabCore

/// The background process of `pause` and `stall`.
struct EndFaults: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: LibvirtFleet.faultTimer.verb, abstract: "End the faults of a lab that its machines cannot end.",
        shouldDisplay: false)

    @OptionGroup var options: LabOptions

    @Argument var lab: String

    func run() async throws {
        let workspace = try await Workspace(options.target(lab), fleet: options.fleet(), store: options.store)
        Terminal.print(LibvirtFleet.faultTimer.greeting)
        try await FaultList(workspace).endHoldsInTime()
    }
}
