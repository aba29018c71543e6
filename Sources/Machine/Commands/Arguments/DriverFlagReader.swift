import GoFlags
import MachineModel

/// DriverFlagReader looks up a driver's settings, whichever flag they were given with.
///
/// A setting can have several flags (`--memory`, `--virtualbox-memory`). The command line takes precedence over the environment,
/// and the flags of the chosen driver take precedence over libvirt's.
struct DriverFlagReader {
    private let flags: ParsedFlags
    private let driverName: String
    private let candidates: [DriverFlag]
    /// The flag that provided the last value read.
    private(set) var lastFlag = ""

    init(flags: ParsedFlags, driverName: String, kind: DriverKind) {
        self.flags = flags
        self.driverName = driverName
        self.candidates = kind.flags(for: driverName)
    }

    /// Returns the text of a setting if it was given and is not empty.
    mutating func given(_ role: DriverFlag.Role) -> String? {
        guard let flag = chosen(role), case .string = flag.defaultValue else { return nil }
        let text = flags.string(flag.name)
        return text.isEmpty ? nil : text
    }

    /// Returns the text of a setting, or its default.
    mutating func string(_ role: DriverFlag.Role) -> String? {
        if let flag = chosen(role) { return flags.string(flag.name) }
        guard case .string(let text)? = candidates.first(where: { $0.role == role })?.flag.defaultValue else { return nil }
        return text
    }

    /// Returns the number of a setting, if it was given.
    mutating func int(_ role: DriverFlag.Role) -> Int? {
        chosen(role).map { flags.int($0.name) }
    }

    /// Returns true if a switch was given and is on.
    mutating func bool(_ role: DriverFlag.Role) -> Bool {
        chosen(role).map { flags.bool($0.name) } ?? false
    }

    /// One line for each given flag that has no effect.
    var warnings: [String] {
        candidates.compactMap { candidate in
            guard case .ignored(let why) = candidate.role, isGiven(candidate.flag) else { return nil }
            return "--\(candidate.flag.name) has no effect: \(why)."
        }
    }

    private mutating func chosen(_ role: DriverFlag.Role) -> Flag? {
        let matching = candidates.filter { $0.role == role }.map(\.flag)
        let flag =
            matching.first { flags.source(of: $0.name) == .commandLine } ?? matching.first { isGiven($0) }
        lastFlag = flag?.name ?? ""
        return flag
    }

    /// Ignores the environment variables of other drivers. Those of virtualbox, docker-machine's default driver, also apply if no
    /// driver was named.
    private func isGiven(_ flag: Flag) -> Bool {
        switch flags.source(of: flag.name) {
        case .commandLine: return true
        case .defaultValue: return false
        case .environment:
            let prefix = flag.name.split(separator: "-").first.map(String.init) ?? ""
            let foreign = DriverKind.libvirtNames.contains(prefix) && ![driverName, DriverKind.defaultName].contains(prefix)
            return !foreign || (prefix == "virtualbox" && driverName == DriverKind.defaultName)
        }
    }
}
