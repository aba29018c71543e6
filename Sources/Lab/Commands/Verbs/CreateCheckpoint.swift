import ArgumentParser
import LabCore
import LabFile
import MachineHost

struct CreateCheckpoint: ReportingVerb {
    static let configuration = CommandConfiguration(
        commandName: "checkpoint", abstract: "Save the state of all machines of a lab under a name.",
        usage: "lab checkpoint [<lab>] <name> [--replace] [--when-idle] [--with-memory]",
        discussion:
            "A checkpoint holds RAM, devices and disks, all from the same instant. The machines keep running. Return to it with lab rewind. Light machines save only their files."
    )

    @OptionGroup var options: LabOptions
    @OptionGroup var output: OutputOptions

    @Flag(help: "Replace an existing checkpoint with the same name.")
    var replace = false

    @Flag(help: "Wait until the machines are idle, for at most 15 s. A rewind then takes less time.")
    var whenIdle = false

    @Flag(help: "Fail for light machines, whose RAM cannot be saved.")
    var withMemory = false

    @Argument(help: "Optional lab, then the name of the new checkpoint.")
    var names: [String]

    var remote: RemoteUse {
        .init(lab: LabOptions.split(names, least: 1).lab, placement: .existing, reads: [], writes: [], relay: .output)
    }

    func validate() throws { _ = try LabOptions.splitCheckpoint(names, command: "checkpoint") }

    func perform() async throws -> LabReport {
        let (lab, name) = try LabOptions.splitCheckpoint(names, command: "checkpoint")
        if lab == nil, try options.store.load(name) != nil {
            // A single name that is a lab: the checkpoint's name was forgotten.
            throw ValidationError("\"\(name)\" is a lab; name the checkpoint, too: lab checkpoint \(name) <name>")
        }
        return try await options.withLockedLab(lab) { workspace in
            guard !withMemory || workspace.capabilities.savesMemory else {
                throw LabError(
                    "the memory of light machines cannot be saved: leave --with-memory out, or create the lab without --light")
            }
            let start = Instant.now
            let checkpoint = try await SnapshotManager(workspace).create(name, replaces: replace, whenIdle: whenIdle)
            let count = checkpoint.machines.count
            return "Created checkpoint \"\(name)\" of lab \"\(workspace.name)\": \(count) machine\(count == 1 ? "" : "s") "
                + "(\(start.elapsed.brief))"
        }
    }
}
