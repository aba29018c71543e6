import ArgumentParser
import Foundation
import LabCore

struct List: LabVerb {
    private struct Entry: Encodable {
        let name, state, orchestrator, file: String
        let running, machines: Int?
        let instance, host: String?

        /// - Parameter row: a row of the table, which is all that other hosts send.
        init(_ row: [String]) {
            let counts = row[1].split(separator: "/").compactMap { Int($0) }
            (name, running, machines, state, orchestrator, file) = (row[0], counts.first, counts.last, row[2], row[3], row[5])
            (instance, host) = (row[6].isEmpty ? nil : row[6], row[7].isEmpty ? nil : row[7])
        }
    }

    static let configuration = CommandConfiguration(
        commandName: "ls", abstract: "List the labs that are up, on this host and on remote hosts.",
        discussion: "lab up starts a lab that is stopped, for example after a reboot of the host.")

    @OptionGroup var options: LabOptions

    @Flag(name: [.short, .long], help: "Print only the names.")
    var quiet = false

    @Option(help: "Output format: table or json.")
    var format = Status.Format.table

    var remote: RemoteUse { .init(lab: nil, placement: .here, reads: [], writes: [], relay: .output) }

    func run() async throws {
        let others = try await RemoteLabList.gather(options)
        defer { others.errors.forEach { Terminal.printError($0) } }
        if quiet, format == .table {
            options.store.labs().forEach { Terminal.print($0.name) }
            others.rows.forEach { Terminal.print($0[0]) }
            return
        }
        var rows: [[String]] = []
        var problems = Set<String>()
        defer { problems.sorted().forEach { Terminal.printError($0) } }
        for store in options.visibleStores {
            let labs = LabStore(root: store.root).labs()
            let present = labs.isEmpty ? [] : try await options.fleet(of: store).lifecycle.machines()
            problems.formUnion(labs.flatMap { present.filter($0.has) }.compactMap(\.problem))
            rows += labs.map { Self.row($0, present.filter($0.has), instance: store.instanceName) }
        }
        rows = rows.map { $0 + [""] } + others.rows
        guard format == .table else { return try Terminal.print(json: rows.map(Entry.init)) }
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
            lab.name, "\(running)/\(lab.machines.count)", state(lab, machines), lab.settings.orchestrator.rawValue,
            lab.created.age, URL(filePath: lab.file).shownPath, instance ?? "",
        ]
    }

    private static func state(_ lab: LabState, _ machines: [FleetMachine]) -> String {
        if machines.contains(where: { $0.problem != nil }) { return "unknown" }
        // A fault pauses machines, too.
        if machines.contains(where: { $0.state == .saved || $0.state == .paused && lab.suspension != nil }) {
            return machines.contains { $0.state == .running } ? "partly suspended" : "suspended"
        }
        // For example after the computer was restarted.
        if !machines.isEmpty, !machines.contains(where: { $0.state == .running }) { return "stopped" }
        return lab.phase == .up ? "up" : "incomplete"
    }
}

extension LabState {
    fileprivate func has(_ machine: FleetMachine) -> Bool { machines.contains(machine.name) }
}
