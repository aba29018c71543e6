import Basics
import Foundation
import LabHosts

/// The labs on other computers: those of `lab host`, and all with a lab from here.
enum RemoteLabList {
    static let headings = ["NAME", "RUNNING", "STATE", "ORCHESTRATOR", "SINCE", "FILE", "INSTANCE", "HOST"]

    /// Asks all hosts at once. Hosts that do not answer are errors, and cost at most a few seconds.
    ///
    /// - Returns: rows with a cell for each of ``headings``.
    static func gather(_ options: LabOptions) async throws -> (rows: [[String]], errors: [String]) {
        let environment = CommandContext.current.environment
        guard environment["LAB_HOST", default: ""].isEmpty, options.host == nil,
            let configured = try HostSettings(environment: environment)?.hosts().filter({ !$0.isHere })
        else { return ([], []) }
        let hosts = configured + options.places.hosts.filter { !configured.contains($0) }
        let instance = options.chosenInstance.map { " --instance \($0)" } ?? ""
        let answers = await resultsConcurrently(hosts) { host in
            let connection = HostConnection(host, environment: environment)
            try await connection.open(asks: false)
            return rows(of: try await connection.run("LAB_HOST=localhost lab ls" + instance, within: .seconds(20)), on: host)
        }
        var (found, errors) = ([[String]](), [String]())
        for answer in answers {
            switch answer {
            case .success(let rows): found += rows
            case .failure(let error): errors.append("\(error)")
            }
        }
        return (found, errors)
    }

    /// Reads the table of `lab ls`, whose columns depend on the version.
    static func rows(of table: String, on host: RemoteHost) -> [[String]] {
        let lines = table.split(separator: "\n").map { Array($0) }
        guard let first = lines.first else { return [] }
        let starts = first.indices.filter { first[$0] != " " && ($0 == 0 || first[$0 - 1] == " ") }
        let names = String(first).split(separator: " ").map(String.init)
        return lines.dropFirst().map { line in
            var cells = ["HOST": host.description]
            for (column, start) in starts.enumerated() where start < line.count {
                let end = column + 1 < starts.count ? min(starts[column + 1], line.count) : line.count
                cells[names[column]] = String(line[start..<end]).trimmingCharacters(in: .whitespaces)
            }
            // The folder there has a name that says nothing here.
            cells["FILE"] = cells["FILE"].map { URL(filePath: $0).lastPathComponent }
            return headings.map { cells[$0] ?? "" }
        }
    }
}
