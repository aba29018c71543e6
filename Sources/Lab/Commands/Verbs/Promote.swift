import ArgumentParser

struct Promote: ReportingVerb {
    static let configuration = CommandConfiguration(
        abstract: "Promote machines to managers of the swarm.", usage: "lab promote [<lab>] <machine>",
        discussion: "The next lab up restores the roles of the lab file.")

    @OptionGroup var options: LabOptions
    @OptionGroup var output: OutputOptions

    @Argument(help: "Optional lab, then the machine, or several separated by commas.")
    var names: [String]

    var remote: RemoteUse {
        .init(lab: LabOptions.split(names, least: 1).lab, placement: .existing, reads: [], writes: [], relay: .output)
    }

    func perform() async throws -> LabReport { try await RoleVerb.run(names, options, to: .manager) }
}
