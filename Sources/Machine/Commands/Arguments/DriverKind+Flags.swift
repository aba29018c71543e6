import GoFlags
import MachineModel

extension DriverKind {
    /// - Throws: `UsageError` for an unknown driver.
    init(flag name: String) throws(UsageError) {
        do { self = try DriverKind(name: name) } catch { throw UsageError(message: error.description) }
    }

    /// Finds the driver's name in the arguments of `create` before they are parsed, because the driver determines which flags exist.
    ///
    /// Like docker-machine, it looks only for the spellings of `--driver`.
    static func name(in arguments: [String], environment: [String: String]) -> String {
        var name = environment["MACHINE_DRIVER"] ?? ""
        if name.isEmpty { name = defaultName }
        let words = arguments.prefix { $0 != "--" }
        for (index, word) in words.enumerated() {
            let parts = word.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
            guard ["-d", "--d", "-driver", "--driver"].contains(parts[0]) else { continue }
            if parts.count == 2 {
                name = String(parts[1])
            } else if index + 1 < words.count {
                name = words[index + 1]
            }
        }
        return name
    }

    /// Returns the flags accepted with a driver name, its own first. All libvirt names accept each other's flags, because scripts
    /// written for docker-machine's default driver pass `--virtualbox-memory` without naming a driver.
    func flags(for name: String) -> [DriverFlag] {
        let own = helpFlags(for: name)
        // Accepted here so that `create` can explain why the flag does not apply.
        guard self == .libvirt else { return own + [DriverFlag.cold] }
        let others = Self.libvirtNames.filter { $0 != name }.flatMap { DriverFlag.byName[$0] ?? [] }
        return own + others.filter { other in !own.contains { $0.flag.name == other.flag.name } }
    }

    /// Returns the flags that help shows for a driver name.
    func helpFlags(for name: String) -> [DriverFlag] {
        let own = DriverFlag.byName[name] ?? []
        return self == .libvirt && name != Self.defaultName ? own + DriverFlag.libvirt : own
    }
}
