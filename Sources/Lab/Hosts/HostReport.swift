import Basics
import Foundation
import LabFile
import Processes

/// The free memory and processors of a host.
public struct HostReport: Sendable, Equatable {
    public var host: RemoteHost
    /// Nil if Swarmlab is not installed there.
    public var version: String?
    /// In MiB.
    public var freeMemory: Int
    public var memory: Int
    public var processors: Int
    /// The number of programs that want a processor.
    public var load: Double

    private static let script = ShellScript(PackageResources.report_sh).text

    public init?(_ text: String, of host: RemoteHost) {
        let words = text.split(separator: " ").map(String.init)
        guard words.count == 5, let free = Int(words[1]), let memory = Int(words[2]), let processors = Int(words[3]),
            let load = Double(words[4])
        else { return nil }
        self.host = host
        version = words[0] == "-" ? nil : words[0]
        (freeMemory, self.memory, self.processors, self.load) = (free, memory, processors, load)
    }

    /// Reports about this computer, as `localhost`.
    public static func ofThisComputer() async throws -> HostReport? {
        guard let host = RemoteHost("localhost") else { return nil }
        return HostReport(try await Command("sh", ["-c", script]).output(), of: host)
    }

    /// Asks a host.
    public static func ask(_ connection: HostConnection) async throws -> HostReport {
        let text = try await connection.run(script, within: .seconds(15))
        guard let report = HostReport(text, of: connection.host) else {
            throw LabError("\(connection.host) gave an unexpected answer: \(text.printableLine.prefix(200))")
        }
        return report
    }

    /// Asks all hosts at once, without questions for the user.
    public static func ask(
        _ hosts: [RemoteHost], environment: [String: String]
    ) async -> [(host: RemoteHost, answer: Result<HostReport, any Error>)] {
        let answers = await resultsConcurrently(hosts) { host in
            let connection = HostConnection(host, environment: environment)
            try await connection.open(asks: false)
            return try await ask(connection)
        }
        return zip(hosts, answers).map { ($0, $1) }
    }

    /// A measure for comparing hosts. A lab needs about one processor for each 2 GiB of memory.
    public var room: Double { min(Double(freeMemory) / 2048, max(0.1, Double(processors) - load)) }
}
