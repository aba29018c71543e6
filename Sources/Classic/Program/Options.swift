import Basics
import ClassicDiscovery
import GoFlags
import IPAddresses
import NIOCore

/// Options that several commands share.
extension ParsedFlags {
    func duration(_ name: String) throws(ProgramError) -> Duration {
        guard let value = GoDuration.parse(string(name)) else {
            throw ProgramError("invalid --\(name): time: invalid duration \(string(name))")
        }
        return value
    }

    func heartbeat() throws(ProgramError) -> Duration {
        let heartbeat = try duration("heartbeat")
        guard heartbeat >= .seconds(1) else { throw ProgramError("--heartbeat should be at least one second") }
        return heartbeat
    }

    /// Returns the address in `--advertise`.
    ///
    /// - Parameter missing: the error message if there is none.
    func advertisedAddress(missing: String) throws(ProgramError) -> HostPort {
        guard !string("advertise").isEmpty else { throw ProgramError(missing) }
        guard let address = HostPort(string("advertise")), address.port > 0 else {
            throw ProgramError("--advertise should be of the form ip:port or hostname:port")
        }
        return address
    }

    /// Returns the discovery back end from the argument or the environment.
    ///
    /// - Parameter purpose: such as `manage a cluster`.
    func discovery(
        for purpose: String, command: String, _ environment: [String: String], group: any EventLoopGroup
    ) throws -> Discovery {
        let text = positionals.count == 1 ? positionals[0] : environment["SWARM_DISCOVERY"] ?? ""
        guard !text.isEmpty else { throw ProgramError("discovery required to \(purpose). See 'swarm \(command) --help'.") }
        let options = try pairs("discovery-opt") { "--discovery-opt must contain key=value strings" }
        return try Discovery(text, options: options, group: group)
    }

    /// Returns the values of a repeated flag, each of the form `NAME=VALUE`.
    func pairs(_ name: String, error: () -> String) throws(ProgramError) -> [String: String] {
        var pairs: [String: String] = [:]
        for option in strings(name) {
            let parts = option.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
            guard parts.count == 2 else { throw ProgramError(error()) }
            pairs[String(parts[0])] = String(parts[1])
        }
        return pairs
    }
}
