import ArgumentParser
import LabCore

struct ListDifferences: LabVerb {
    static let configuration = CommandConfiguration(
        commandName: "differences", abstract: "List the cases in which swarmd has been more forgiving than Docker in a lab.",
        discussion: "Prints one line for each case since the machines started, and nothing for a faithful swarm.")

    @OptionGroup var options: LabOptions

    @Argument(help: "Lab file, or name of a lab that is up.")
    var lab: String?

    var remote: RemoteUse { .init(lab: lab, placement: .existing, reads: [], writes: [], relay: .output) }

    func run() async throws {
        let workspace = try await options.workspace(lab, for: .looking)
        _ = try await Exec.select("all", workspace)
        for line in await Kindnesses(of: workspace).cases { Terminal.print(line) }
    }
}
