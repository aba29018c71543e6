/// Variables that are always defined.
package enum BuiltInVariable: Equatable {
    case labName
    case machineAddress(String)
    case machineURL(String)

    package var machine: String? {
        switch self {
        case .labName: nil
        case .machineAddress(let name), .machineURL(let name): name
        }
    }

    /// Parses `lab.name`, `machine.NAME.ip` and `machine.NAME.url`.
    package init?(_ name: String) {
        if name == "lab.name" { self = .labName; return }
        guard name.hasPrefix("machine.") else { return nil }
        let rest = name.dropFirst("machine.".count)
        if rest.hasSuffix(".ip"), rest.count > 3 {
            self = .machineAddress(String(rest.dropLast(3)))
        } else if rest.hasSuffix(".url"), rest.count > 4 {
            self = .machineURL(String(rest.dropLast(4)))
        } else {
            return nil
        }
    }
}
