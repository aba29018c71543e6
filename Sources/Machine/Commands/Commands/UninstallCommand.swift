import MachineCore
import MachineModel

/// `uninstall`: lists what Swarmlab has created on this host, and removes it after a confirmation.
enum UninstallCommand {
    static let verb = Verb(
        "uninstall", usage: "Remove everything that Swarmlab has created on this host",
        description:
            "Lists your labs, machines, networks, images and settings, and asks before it removes them. The programs stay.",
        argumentsUsage: "", flags: [.bool("y", usage: "Do not ask for confirmation")], run: run)

    static func run(_ session: Session) async throws -> Int32 {
        guard session.names.isEmpty else { throw UsageError(message: "Error: Too many arguments given") }
        let installation = try await Installation(of: session.machines, environment: session.environment)
        if installation.isEmpty {
            Terminal.out("Swarmlab has left nothing of yours on this host.")
        } else {
            list(installation)
            guard session.invocation.flags.bool("y") || Prompt.isYes(Terminal.ask(Prompt.confirmRemoval)) else {
                Terminal.out("Nothing was removed.")
                return 1
            }
            try await installation.remove(log: Terminal.out)
        }
        Terminal.out("To remove the programs: sudo apt purge swarmlab swarmlab-images, or sudo make uninstall in the sources.")
        return 0
    }

    private static func list(_ installation: Installation) {
        let parked = installation.parkedLabs
        let pool = installation.libvirt.pool.map { "\($0), unless other users have machines in it" }
        let rows = [
            (title: "Labs", items: installation.labs.map(\.label) + (parked > 0 ? ["\(parked) in the cache"] : [])),
            (title: "Machines", items: installation.machines.map(\.label) + installation.libvirt.lostDomains),
            (title: "Networks", items: installation.libvirt.networks),
            (title: "Storage pool", items: [pool].compactMap(\.self)),
            (title: "Files in", items: installation.files.present.map(\.path)),
        ]
        Terminal.out("About to remove these, with all their data:")
        for row in rows where !row.items.isEmpty {
            Terminal.out("  \(row.title.padding(toLength: 14, withPad: " ", startingAt: 0))\(row.items.joined(separator: ", "))")
        }
        guard !installation.keptMachines.isEmpty else { return }
        let kept = installation.keptMachines.joined(separator: ", ")
        Terminal.out("These other machines stay with their keys and certificates: \(kept)")
    }
}
