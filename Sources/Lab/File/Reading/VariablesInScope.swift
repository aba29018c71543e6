/// The variables that a step may refer to: constants, built-in variables, and values captured by earlier steps.
struct VariablesInScope {
    let topology: Topology
    var captured: Set<String>

    /// Begins with the values that the set-up captures.
    init(topology: Topology) {
        self.topology = topology
        captured = Set(topology.setup.flatMap(\.step.captures).map(\.variable))
    }

    /// Returns a message if the variable is unknown.
    func problem(with name: String) -> String? {
        if topology.variables[name] != nil || captured.contains(name) { return nil }
        if let builtIn = BuiltInVariable(name) {
            switch builtIn {
            case .labName: return nil
            case .machineAddress(let machine), .machineURL(let machine):
                guard topology.machine(machine) == nil else { return nil }
                let meant = Spelling.closest(to: machine, among: topology.machines.map(\.name))
                return "${\(name)}: the lab has no machine \"\(machine)\"" + (meant.map { "; did you mean \"\($0)\"?" } ?? "")
            }
        }
        let meant = Spelling.closest(to: name, among: Array(captured) + Array(topology.variables.keys))
        return "${\(name)} is unknown" + (meant.map { "; did you mean \"\($0)\"?" } ?? "")
            + "; no earlier step captures it (write $${\(name)} for a variable of the shell)"
    }
}
