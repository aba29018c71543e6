import ArgumentParser
import Foundation
import LabCore
import LabFile
import Processes

struct Copy: LabVerb {
    static let configuration = CommandConfiguration(
        commandName: "scp", abstract: "Copy a file or a directory to, from or between the machines of a lab.",
        usage: "lab scp [<lab>] [<machine>:]<source> [<machine>:]<destination>",
        discussion: "A relative path in a machine starts at the home directory of the user docker.")

    @OptionGroup var options: LabOptions

    /// Directories are always copied, but people are used to asking for it.
    @Flag(name: .short, help: .hidden)
    var recursive = false

    @Argument(help: ArgumentHelp("The lab, which may be left out; the source; and the destination.", valueName: "words"))
    var words: [String]

    private var lab: String? { LabOptions.split(words, least: 2).lab }
    private var places: [String] { LabOptions.split(words, least: 2).rest }

    var remote: RemoteUse {
        let local = places.map { Self.machine(in: $0) == nil ? $0 : nil }
        return .init(lab: lab, placement: .existing, reads: [local[0]], writes: [local[1]], relay: .output)
    }

    func validate() throws {
        guard (2...3).contains(words.count), places.contains(where: { Self.machine(in: $0) != nil }) else {
            throw ValidationError("Name a source and a destination, and a machine in one of them: lab scp site.conf web-1:/tmp")
        }
    }

    func run() async throws {
        let workspace = try await options.workspace(lab, for: .looking)
        let machines = places.compactMap(Self.machine)
        if let unknown = machines.first(where: { workspace.topology.machine($0) == nil }) {
            let known = workspace.topology.machines.map(\.name).joined(separator: ", ")
            throw LabError("lab \"\(workspace.name)\" has no machine \(unknown.quoted()), only \(known)")
        }
        _ = try await Exec.select(machines.joined(separator: ","), workspace)
        let result = try await workspace.fleet.shells.runOnHost(
            ShellWord.quote(all: ["docker-machine", "scp", "--recursive", "--"] + places), directory: .currentDirectory(),
            environment: workspace.environment, input: nil, timeout: .seconds(86400)
        ) { _, _ in }
        guard result.succeeded else { throw LabError("cannot copy \(places[0]) to \(places[1]): \(result.errorText.trimmed)") }
    }

    /// Returns the machine of `[USER@]MACHINE:PATH`; nil for a path on this computer.
    private static func machine(in place: String) -> String? {
        place.prefixMatch(of: #/(?:[^/:@]+@)?([^/:]*):/#).map { String($0.1) }
    }
}
