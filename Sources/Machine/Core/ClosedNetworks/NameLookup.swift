import Foundation
import IPAddresses
import MachineModel
import Processes

/// Looks names up as the programs of this computer do.
enum NameLookup {
    /// Returns the IPv4 addresses of a name that machines should reach.
    ///
    /// - Throws: `MachineError.failed` if it has none that they could use.
    static func addresses(of name: String, timeout: Duration = .seconds(60)) async throws -> [String] {
        var lookup = Command("getent", ["ahostsv4", name])
        lookup.timeout = timeout
        let lines = try await lookup.run().text.split(separator: "\n")
        let addresses = Set(lines.map { String($0.prefix { !$0.isWhitespace }) }).filter {
            IPv4Address($0)?.isHostAddress == true
        }
        guard addresses.isEmpty else { return addresses.sorted() }
        throw MachineError.failed(
            lines.isEmpty
                ? "this computer finds no IPv4 address for the allowed name \(name): check its spelling, or allow its address"
                : "the allowed name \(name) is this computer: allow a port of \"\(Allowance.hostName)\", and let the stack use that name"
        )
    }
}
