import ArgumentParser
import LabCore

struct Down: ReportingVerb {
    static let configuration = CommandConfiguration(abstract: "Remove a lab: its machines, checkpoints and state.")

    @OptionGroup var options: LabOptions
    @OptionGroup var output: OutputOptions

    @Option(help: "Number of machines to remove in parallel.")
    var parallel = 4

    @Argument(help: "Lab file, or name of a lab that is up.", completion: .file(extensions: ["yaml", "yml"]))
    var lab: String?

    var cleansUp: Bool { true }

    var remote: RemoteUse { .init(lab: lab, placement: .removing, reads: [], writes: [], relay: .output) }

    func perform() async throws -> LabReport {
        defer { options.removeUnusedInstance() }
        let name = try self.name()
        try options.refuseWithinRun(of: name, "down")
        let progress = ProgressPrinter(file: name)
        defer { progress.finish() }
        let lock = try options.store.lock(name)
        defer { lock.release() }
        guard try options.store.load(name) != nil else {
            Terminal.print("Lab \"\(name)\" is not up")
            return LabReport(lab: name)
        }
        let removed = try await LabDown(
            name, fleet: try await options.fleet(), store: options.store, parallel: parallel, events: { progress($0) }
        ).run()
        progress.finish()
        Terminal.print("Lab \"\(name)\" is down" + (removed.isEmpty ? "" : ": removed \(removed.joined(separator: ", "))"))
        return LabReport(lab: name)
    }

    /// The lab's name. A lab that is up can be named even if its file is no longer readable.
    private func name() throws -> String {
        if let lab, try options.store.load(lab) != nil { return lab }
        return try options.target(lab).topology.name
    }
}
