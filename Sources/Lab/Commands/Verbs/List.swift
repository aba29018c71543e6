import ArgumentParser
import Foundation
import LabCore

struct List: LabVerb {
    static let configuration = CommandConfiguration(
        commandName: "ls", abstract: "List the labs that are up, on this host and on remote hosts.",
        discussion: "lab up starts a lab that is stopped, for example after a reboot of the host.")

    @OptionGroup var options: LabOptions

    @Flag(name: [.short, .long], help: "Print only the names.")
    var quiet = false

    var remote: RemoteUse { .init(lab: nil, placement: .here, reads: [], writes: [], relay: .output) }

    func run() async throws {
        let others = try await RemoteLabList.gather(options)
        defer { others.errors.forEach { Terminal.printError($0) } }
        if quiet {
            options.store.labs().forEach { Terminal.print($0.name) }
            others.rows.forEach { Terminal.print($0[0]) }
            return
        }
        var rows: [[String]] = []
        for store in options.visibleStores {
            let labs = LabStore(root: store.root).labs()
            let present = labs.isEmpty ? [] : try await options.fleet(of: store).machines()
            rows += labs.map { Self.row($0, present.filter($0.has), instance: store.instanceName) }
        }
        rows = rows.map { $0 + [""] } + others.rows
        var table = [RemoteLabList.headings] + rows
        // Few people use instances, or other computers.
        for column in [7, 6] where rows.allSatisfy({ $0[column].isEmpty }) {
            for index in table.indices { table[index].remove(at: column) }
        }
        Terminal.print(Terminal.table(table))
    }

    private static func row(_ lab: LabState, _ machines: [FleetMachine], instance: String?) -> [String] {
        let running = machines.count { $0.state == .running }
        return [
            lab.name, "\(running)/\(lab.machines.count)", state(lab, machines), lab.orchestrator.rawValue,
            lab.created.age, URL(filePath: lab.file).shownPath, instance ?? "",
        ]
    }

    private static func state(_ lab: LabState, _ machines: [FleetMachine]) -> String {
        if machines.contains(where: \.isSuspended) {
            return machines.contains { $0.state == .running } ? "partly suspended" : "suspended"
        }
        // For example after the computer was restarted.
        if !machines.isEmpty, !machines.contains(where: { $0.state == .running }) { return "stopped" }
        return lab.isComplete ? "up" : "incomplete"
    }
}

extension LabState {
    fileprivate func has(_ machine: FleetMachine) -> Bool { machines.contains(machine.name) }
}
