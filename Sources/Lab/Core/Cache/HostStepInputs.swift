import Foundation
import LabFile
import MachineModel

/// Adds the inputs of a host step to its key: its sources, the files that it was seen to use, its environment and the inventory.
struct HostStepInputs {
    let lab: Workspace
    let setup: SetupStep
    let project: ProjectTree
    /// The variables of the step's shell.
    let environment: [String: String]

    /// The variables that only identify a terminal or a shell. The guide to the cache lists them.
    private static let terminalVariables: Set = [
        "_", "PWD", "OLDPWD", "SHLVL", "TERM", "COLORTERM", "COLUMNS", "LINES", "TERM_PROGRAM", "TERM_PROGRAM_VERSION",
        "TERM_SESSION_ID", "WINDOWID", "TMUX", "TMUX_PANE", "STY", "WINDOW", "GPG_TTY", "SSH_TTY", "SSH_CLIENT", "SSH_CONNECTION",
        "XDG_SESSION_ID", "GNOME_TERMINAL_SCREEN", "GNOME_TERMINAL_SERVICE", "KONSOLE_DBUS_SERVICE", "KONSOLE_DBUS_SESSION",
        "KONSOLE_DBUS_WINDOW", "KITTY_PID", "KITTY_WINDOW_ID", "ALACRITTY_WINDOW_ID", "WEZTERM_PANE", "WT_SESSION",
    ]

    /// The variables to which `lab` adds the machines' addresses.
    private static let proxyExceptions = ["NO_PROXY", "no_proxy"]

    /// - Parameter observed: nil before the step has run.
    /// - Throws: an error if a source is missing, or if an input cannot be read.
    func add(to key: inout StepKey, observed: ObservedFiles?) throws {
        let directory = lab.file.deletingLastPathComponent()
        key.add("strict", "\(lab.topology.isStrict)")
        key.add("the inventory", lab.topology.machines.map { "\($0.name) \($0.role) \($0.group ?? "")" }.joined(separator: "\n"))
        if setup.sources == nil {
            key.obstacle = "it runs on the host and has no \"sources\": list its inputs outside the project, or write []"
        }
        // A project that cannot be scanned had no observation either, which the stored key says.
        let listing = observed == nil ? nil : try? project.scan()
        let sources = (setup.sources ?? []).map { directory.resolving($0).resolvingSymlinksInPath().path }
        let files = ProjectInputs(
            project: project, listing: listing ?? .init(), observed: observed ?? .init(), sources: Set(sources))
        let searched = files.searchedNames.union(environment.keys)
        let inCommand = SourceTree.mentions(of: searched, in: setup.step.hostCommands.joined(separator: "\n").utf8)
        var mentioned = inCommand
        for source in setup.sources ?? [] {
            let tree = try SourceTree(directory.resolving(source), without: lab.file, searching: searched)
            key.add(source, tree.digest)
            mentioned.formUnion(tree.mentioned)
        }
        mentioned.formUnion(try files.addUsed(to: &key, searching: searched))
        if setup.sources != nil {
            key.add("the lab's folder", directory.path)
            addVariables(to: &key, mentioned: mentioned)
        }

        // A variable or a constant may hold the name of a file.
        let constants = setup.step.references.compactMap { lab.topology.variables[$0] }
        let values = mentioned.compactMap { environment[$0] } + constants
        mentioned.formUnion(SourceTree.mentions(of: searched, in: values.joined(separator: "\n").utf8))
        files.addProbed(to: &key, mentioned: mentioned, inCommand: inCommand)
    }

    private func addVariables(to key: inout StepKey, mentioned: Set<String>) {
        var variables = environment.filter { !Self.terminalVariables.contains($0.key) }
        // The network exists only while the lab is up, and the key of the machines has its settings.
        variables["MACHINE_NETWORK"] = nil
        variables[CreateRequest.freshVariable] = nil
        for name in Self.proxyExceptions {
            variables[name] = ProcessInfo.processInfo.environment[name]
        }
        // Nearly every script mentions `PATH`, and the lab sets its own variables.
        let incidental = Set(lab.environment.changes.keys).union(Self.proxyExceptions + ["PATH"])
        for (name, value) in variables {
            if !incidental.contains(name), mentioned.contains(name) || name.hasPrefix("ANSIBLE_") {
                key.add("the variable \(name)", value)
            } else {
                key.addPossible("the variable \(name)", value)
            }
        }
    }
}
