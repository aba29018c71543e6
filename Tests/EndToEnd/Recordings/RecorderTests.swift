import Checkout
import Foundation
import LabCore
import MachineHost
import MachineModel
import Testing

@testable import LabSurvival
@testable import LabSurvivalTests

/// The scenarios on light machines. `RECORD=1` saves their tapes for ``ReplayTests``, and `STACKS` chooses some.
struct RecorderTests {
    private static let environment = ProcessInfo.processInfo.environment
    private static let chosen = Scenario.all.filter {
        environment["STACKS"]?.components(separatedBy: " ").contains($0.name) ?? true
    }

    @Test(arguments: chosen) func `a real swarm shows the flaw of a stack`(scenario: Scenario) async throws {
        // Only a test environment sets it.
        let store = MachineStore(root: URL(filePath: try #require(Self.environment["MACHINE_STORAGE_PATH"])))
        var labs = StackLabs(root: store, instance: nil) {
            LibvirtFleet(storagePath: $0.root, programs: Checkout.file("bin"))
        } events: {
            if case .note(let text) = $0 { print(text) }
        }
        labs.flags.isLight = true
        labs.flags.orchestrator = .swarmd
        let (report, tapes) = try await scenario.record(with: labs)
        print(report.text)
        try scenario.expectAdviceForFlaw(in: report)
        if Self.environment["SWARMLAB_RECORD"] == "1" { try await scenario.save(tapes) }
    }
}
