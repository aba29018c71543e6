import FoundationEssentials
import Synchronization

/// The options of Docker Engine that its API does not tell, from its command line and its configuration file.
package struct EngineOptions: Sendable {
    private struct Settings: Decodable {
        var advertiseAddress: String?
        var metricsAddress: String?
        var nameservers: [String]?
        var remappedUser: String?
        var hasLiveRestore: Bool?

        enum CodingKeys: String, CodingKey {
            case advertiseAddress = "swarm-default-advertise-addr"
            case metricsAddress = "metrics-addr"
            case nameservers = "dns"
            case remappedUser = "userns-remap"
            case hasLiveRestore = "live-restore"
        }
    }

    /// An address or an interface.
    package let defaultAdvertiseAddress: String?
    package let metricsAddress: String?
    /// The DNS servers of containers that name none; empty if they use the host's.
    package let nameservers: [String]
    let remapsUsers: Bool
    /// True if containers go on while the engine is stopped.
    let hasLiveRestore: Bool

    /// - Parameters:
    ///   - arguments: the engine's command line.
    ///   - file: returns a file's content.
    package init(arguments: [String], file: (_ path: String) -> Data) {
        func values(of flag: String) -> [String] {
            arguments.enumerated().compactMap { index, argument in
                guard argument != flag else { return arguments.dropFirst(index + 1).first }
                return argument.hasPrefix("\(flag)=") ? String(argument.dropFirst(flag.count + 1)) : nil
            }
        }
        func value(of flag: String) -> String? { values(of: flag).last }
        let settings = try? JSONDecoder().decode(
            Settings.self, from: file(value(of: "--config-file") ?? "/etc/docker/daemon.json"))
        defaultAdvertiseAddress = value(of: "--swarm-default-advertise-addr") ?? settings?.advertiseAddress
        metricsAddress = value(of: "--metrics-addr") ?? settings?.metricsAddress
        nameservers = values(of: "--dns").flatMap { $0.split(separator: ",").map(String.init) } + (settings?.nameservers ?? [])
        remapsUsers = (value(of: "--userns-remap") ?? settings?.remappedUser ?? "") != ""
        hasLiveRestore =
            arguments.contains { ["--live-restore", "--live-restore=true"].contains($0) } || settings?.hasLiveRestore == true
    }

    private static let processFile = "/run/docker.pid"

    /// The time at which the engine has started; nil while it does not run.
    static var start: Date? { try? FileManager.default.attributesOfItem(atPath: processFile)[.modificationDate] as? Date }

    /// The ID of the engine's process; nil while it does not run.
    package static var process: Int? { Int(String(decoding: file(processFile), as: UTF8.self).prefix { $0.isNumber }) }

    private static let newest = Mutex<(start: Date, options: EngineOptions)?>(nil)

    /// Returns the options that the engine has started with. Later changes of its file apply only to the next one.
    package static func ofThisHost() -> EngineOptions {
        let start = start
        if let known = newest.withLock({ $0 }), known.start == start { return known.options }
        let arguments = process.map { file("/proc/\($0)/cmdline") } ?? Data()
        let options = EngineOptions(
            arguments: arguments.split(separator: 0).map { String(decoding: $0, as: UTF8.self) }, file: file)
        if let start, !arguments.isEmpty { newest.withLock { $0 = (start, options) } }
        return options
    }

    private static func file(_ path: String) -> Data { FileManager.default.contents(atPath: path) ?? Data() }
}
