import ArgumentParser
import Foundation
import LabCore
import LabFile
import MachineHost

struct CacheCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "cache", abstract: "List or remove cached labs, and explain cache misses.",
        subcommands: [ListCache.self, RemoveFromCache.self], defaultSubcommand: ListCache.self)
}

struct ListCache: LabVerb {
    static let configuration = CommandConfiguration(
        commandName: "ls", abstract: "List the cached labs, with the reason for the last miss of each.")

    @OptionGroup var options: LabOptions

    @Option(help: "Output format: table or json.")
    var format = Status.Format.table

    var remote: RemoteUse { .init(lab: nil, placement: .here, reads: [], writes: [], relay: .output) }

    func run() async throws {
        let entries = options.visibleStores.flatMap(CacheListing.all)
        guard format == .table else { return try Terminal.print(json: entries) }
        var table = [["LAB", "INSTANCE", "VERSIONS", "SIZE", "BUILT", "LAST USED"]] + entries.map(Self.row)
        if entries.allSatisfy({ $0.instance == nil }) {
            for index in table.indices { table[index].remove(at: 1) }
        }
        Terminal.print(Terminal.table(table))
        let misses = entries.compactMap(Self.lastMiss)
        if !misses.isEmpty { Terminal.print("\n" + misses.joined(separator: "\n")) }
    }

    private static func row(_ entry: CacheListing) -> [String] {
        [
            entry.lab, entry.instance ?? "", "\(entry.versions)", entry.size.map { "\($0 >> 20) MiB" } ?? "-",
            "\(entry.built.age) ago", entry.lastUsed.map { "\($0.age) ago" } ?? "in use",
        ]
    }

    private static func lastMiss(_ entry: CacheListing) -> String? {
        let instance = entry.instance.map { " (instance \($0))" } ?? ""
        return entry.lastMiss.map { "Last miss of \(entry.lab)\(instance), \($0.time.age) ago: \($0.reason)" }
    }
}

struct RemoveFromCache: LabVerb {
    static let configuration = CommandConfiguration(
        commandName: "rm", abstract: "Remove labs from the cache, in all instances unless --instance is given.")

    @OptionGroup var options: LabOptions

    @Flag(name: [.short, .long], help: "Remove all entries that are not in use.")
    var all = false

    @Argument(help: "The names of the labs, as lab cache prints them.")
    var labs: [String] = []

    var cleansUp: Bool { true }

    var remote: RemoteUse { .init(lab: nil, placement: .here, reads: [], writes: [], relay: .output) }

    func validate() throws {
        guard all == labs.isEmpty else { throw ValidationError("Specify either the labs to remove or --all") }
    }

    func run() async throws {
        let stores = options.visibleStores
        let entries = stores.flatMap(CacheListing.all)
        // Check all names first, so that a misspelled one removes nothing.
        for lab in labs { try checkRemovable(lab, among: entries) }
        let chosen = stores.flatMap { ParkingLot(store: $0).entries }.filter { all || labs.contains($0.note.owner) }
        let ids = Set(chosen.map(\.id))
        try await options.fleet().snapshots.parking?.evict { ids.contains($0.id) }
        options.removeUnusedInstance()
        let size = chosen.map(\.note.size).reduce(0, +)
        Terminal.print("Removed \(chosen.count) cache \(chosen.count == 1 ? "entry" : "entries") (\(size >> 20) MiB)")
    }

    private func checkRemovable(_ lab: String, among entries: [CacheListing]) throws {
        let own = entries.filter { $0.lab == lab }
        guard !own.isEmpty else {
            throw LabError("lab \(lab.quoted()) is not in the cache", advice: "List the entries: lab cache")
        }
        guard let used = own.first(where: \.isInUse) else { return }
        throw LabError(
            "cannot remove lab \(lab.quoted()) from the cache, because it is up and uses its entry",
            advice: "Take it down first: \(options.store(of: used.instance).command("down", lab))")
    }
}
