import FoundationEssentials

/// The options of Docker Engine that its API does not tell, from its command line and its configuration file.
struct EngineOptions {
    private struct Settings: Decodable {
        var advertiseAddress: String?
        var metricsAddress: String?

        enum CodingKeys: String, CodingKey {
            case advertiseAddress = "swarm-default-advertise-addr"
            case metricsAddress = "metrics-addr"
        }
    }

    /// An address or an interface.
    let defaultAdvertiseAddress: String?
    let metricsAddress: String?

    /// - Parameters:
    ///   - arguments: the engine's command line.
    ///   - file: returns a file's content.
    init(arguments: [String], file: (_ path: String) -> Data) {
        func value(of flag: String) -> String? {
            guard let index = arguments.lastIndex(where: { $0 == flag || $0.hasPrefix("\(flag)=") }) else { return nil }
            return arguments[index] == flag
                ? arguments.dropFirst(index + 1).first : String(arguments[index].dropFirst(flag.count + 1))
        }
        let settings = try? JSONDecoder().decode(
            Settings.self, from: file(value(of: "--config-file") ?? "/etc/docker/daemon.json"))
        defaultAdvertiseAddress = value(of: "--swarm-default-advertise-addr") ?? settings?.advertiseAddress
        metricsAddress = value(of: "--metrics-addr") ?? settings?.metricsAddress
    }

    /// The ID of the engine's process; nil while it does not run.
    static var process: Int? { Int(String(decoding: file("/run/docker.pid"), as: UTF8.self).prefix { $0.isNumber }) }

    static func ofThisHost() -> EngineOptions {
        let arguments = process.map { file("/proc/\($0)/cmdline") } ?? Data()
        return EngineOptions(arguments: arguments.split(separator: 0).map { String(decoding: $0, as: UTF8.self) }, file: file)
    }

    private static func file(_ path: String) -> Data { FileManager.default.contents(atPath: path) ?? Data() }
}
