import Foundation
import LabFile
import Processes

/// The cases in which a lab's swarmd was more forgiving than Docker's Swarm mode, so that its results may not hold in production.
public struct Kindnesses: Sendable, Equatable {
    /// Each says what swarmd did, and what Docker does.
    public var cases: [String] = []

    public init() {}

    /// Asks the running machines, which remember them until they restart. Machines that do not answer are left out.
    public init(of lab: Workspace) async {
        guard lab.topology.orchestrator == .swarmd, !lab.topology.isFaithful else { return }
        let script = ShellScript(PackageResources.kindnesses_sh).text
        let running = ((try? await lab.machines()) ?? []).filter { $0.state == .running }
        let timeout = Duration.seconds(lab.topology.isLight ? 10 : 30)
        let found: Set<String> = await withTaskGroup(of: [String].self) { group in
            for machine in running {
                group.addTask {
                    let result = try? await lab.fleet.run(script, on: machine.name, input: nil, timeout: timeout) { _, _ in }
                    return (result?.text.nonEmptyLines ?? []).prefix(50).map { String($0.prefix(300)).printableLine }
                }
            }
            return await group.reduce(into: []) { $0.formUnion($1) }
        }
        cases = found.sorted()
    }

    /// The text for the end of a run; nil without any case.
    public var note: String? {
        guard !cases.isEmpty else { return nil }
        return "Note: swarmd was more forgiving than Docker's Swarm mode in this lab:\n" + cases.map { "  - \($0).\n" }.joined()
            + "To test without this help, add --faithful, or put faithful: true in the lab file.\n"
    }
}
