import ArgumentParser
import Foundation
import LabCore
import LabFile

struct Forward: LabVerb {
    static let configuration = CommandConfiguration(
        abstract: "Let the published ports of a lab on another computer answer at localhost, until Ctrl-C.",
        discussion: "Follows the swarm: ports of new services are added. For a lab on this computer, it prints the addresses.")

    @OptionGroup var options: LabOptions

    /// Prints `PORT ADDRESS` for each published port, and `PORT` when it ends, for `lab` on another computer.
    @Flag(help: .private)
    var print = false

    @Argument(help: "Lab file, or name of a lab that is up.", completion: .file(extensions: ["yaml", "yml"]))
    var lab: String?

    var remote: RemoteUse { .init(lab: lab, placement: .existing, reads: [], writes: [], relay: .ports) }

    func run() async throws {
        let workspace = try await options.workspace(lab)
        guard try options.store.load(workspace.name) != nil else {
            throw LabError("lab \"\(workspace.name)\" is not up: \(workspace.command("up"))")
        }
        var known: [Int: String] = [:]
        do {
            try await LabWatch(workspace).run { live in
                let address = live.addresses.first
                let ports =
                    address.map { address in Dictionary(uniqueKeysWithValues: live.meshPorts.map { ($0, address) }) } ?? [:]
                for port in known.keys.sorted() where ports[port] == nil {
                    Terminal.print(print ? "\(port)" : "Port \(port) is no longer published")
                }
                for (port, address) in ports.sorted(by: { $0.key < $1.key }) where known[port] != address {
                    Terminal.print(print ? "\(port) \(address)" : "http://\(address):\(port)")
                }
                known = ports
            }
        } catch is CancellationError {}  // the usual end
    }
}
