import Basics
import MachineHost
import Processes

/// Waits until machines have nothing to do. After a start, engines and nodes still work for a while, and a checkpoint during this time would
/// repeat that work after each rewind.
struct IdleWait: Sendable {
    let fleet: any Fleet

    /// Returns when each machine was idle for most of a second, or after 15 seconds. Machines that do not answer are not waited
    /// for.
    func callAsFunction(_ machines: [String]) async {
        try? await forEachConcurrently(machines, limit: machines.count) { machine in
            _ = try? await fleet.shells.run(Self.script, on: machine, input: nil, timeout: .seconds(60), output: { _, _ in })
        }
    }

    static let script = ShellScript(PackageResources.wait_until_idle_sh).text
}
