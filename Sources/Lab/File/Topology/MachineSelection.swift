/// Selects machines of a lab: `all`, `managers`, `workers`, or names with the wildcards `*` and `?`, separated by commas.
public struct MachineSelection: Sendable {
    let parts: [String]

    public init(_ text: String) {
        parts = text.split(separator: ",").map { $0.trimmingPrefix { $0 == " " } }.map(String.init)
    }

    /// True if the result depends on the roles in the swarm.
    public var namesRoles: Bool { parts.contains(where: ["manager", "managers", "worker", "workers"].contains) }

    /// Returns true if a machine is selected by its name, and not by a pattern or a role.
    public func names(_ machine: String) -> Bool { parts.contains(machine) }

    /// - Parameter roles: the current roles, which take precedence over those in the lab file.
    /// - Throws: ``LabError`` if a part matches no machine.
    public func machines(of topology: Topology, roles: [String: TopologyMachine.Role] = [:]) throws -> [String] {
        let names = topology.machines.map(\.name)
        var selected: Set<String> = []
        for part in parts {
            let found = names.filter { name in
                let role = roles[name] ?? topology.machine(name)?.role
                switch part {
                case "all": return true
                case "manager" where names.contains(part), "worker" where names.contains(part): return name == part
                case "manager", "managers": return role == .manager
                case "worker", "workers": return role == .worker
                default: return Self.matches(Array(name), Array(part))
                }
            }
            guard !found.isEmpty else {
                let meant = Spelling.closest(to: part, among: names + ["all", "managers", "workers"])
                throw LabError(
                    "lab \"\(topology.name)\" has no machine \"\(part)\"" + (meant.map { "; did you mean \"\($0)\"?" } ?? "")
                        + "\nIts machines: \(names.joined(separator: ", "))")
            }
            selected.formUnion(found)
        }
        guard !selected.isEmpty else { throw LabError("no machine given") }
        return names.filter(selected.contains)
    }

    /// Matches wildcards. Backtracks only to the last `*`, so the cost is at most quadratic.
    static func matches(_ name: [Character], _ pattern: [Character]) -> Bool {
        var (n, p) = (0, 0)
        var star: (pattern: Int, name: Int)?
        while n < name.count {
            if p < pattern.count, pattern[p] == "*" {
                star = (p, n)
                p += 1
            } else if p < pattern.count, pattern[p] == "?" || pattern[p] == name[n] {
                n += 1
                p += 1
            } else if let last = star {
                star = (last.pattern, last.name + 1)
                n = last.name + 1
                p = last.pattern + 1
            } else {
                return false
            }
        }
        return pattern[p...].allSatisfy { $0 == "*" }
    }
}
