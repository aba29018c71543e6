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
        var dataRoot: String?
        var firewallBackend: String?
        var hasFirewall: Bool?

        enum CodingKeys: String, CodingKey {
            case advertiseAddress = "swarm-default-advertise-addr"
            case metricsAddress = "metrics-addr"
            case nameservers = "dns"
            case remappedUser = "userns-remap"
            case hasLiveRestore = "live-restore"
            case dataRoot = "data-root"
            case firewallBackend = "firewall-backend"
            case hasFirewall = "iptables"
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
    /// The folder with the engine's images and containers.
    package let dataRoot: String
    private let usesNftables: Bool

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
        dataRoot = (value(of: "--data-root") ?? settings?.dataRoot)?.nonEmpty ?? "/var/lib/docker"
        usesNftables =
            (value(of: "--firewall-backend") ?? settings?.firewallBackend) == "nftables"
            && !arguments.contains("--iptables=false") && settings?.hasFirewall != false
    }

    /// The reason why the engine cannot be in a swarm, in Docker's words; nil if it can.
    package var incompatibility: String? {
        if hasLiveRestore { return "--live-restore daemon configuration is incompatible with swarm mode" }
        return usesNftables ? "--firewall-backend=nftables is incompatible with swarm mode" : nil
    }

    private static let processFile = "/run/docker.pid"

    /// The time at which the engine has started; nil while it does not run.
    package static var start: Date? { try? FileManager.default.attributesOfItem(atPath: processFile)[.modificationDate] as? Date }

    /// The ID of the engine's process; nil while it does not run.
    package static var process: Int? { Int(String(decoding: file(processFile), as: UTF8.self).prefix { $0.isNumber }) }

    private static let newest = Mutex<(start: Date, options: EngineOptions)?>(nil)

    /// Returns the options that the engine has started with. Later changes of its file apply only to the next one.
    package static func ofThisHost() -> EngineOptions {
        let start = start
        if let known = newest.withLock({ $0 }), known.start == start { return known.options }
        let arguments = arguments
        let options = EngineOptions(arguments: arguments, file: file)
        if let start, !arguments.isEmpty { newest.withLock { $0 = (start, options) } }
        return options
    }

    /// True if the engine's process exists.
    package static var isRunning: Bool { !arguments.isEmpty }

    private static var arguments: [String] {
        (process.map { file("/proc/\($0)/cmdline") } ?? Data()).split(separator: 0).map { String(decoding: $0, as: UTF8.self) }
    }

    private static func file(_ path: String) -> Data { FileManager.default.contents(atPath: path) ?? Data() }
}
