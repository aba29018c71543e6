import Processes

/// The program that applies a ``FaultPlan`` on a machine, and ends its faults in time: `faults.sh` and the scripts of all kinds.
package enum FaultProgram {
    private static var kinds: [any LastingFault.Type] { Fault.Verb.allCases.compactMap { $0.kind as? any LastingFault.Type } }
    static let parts = kinds.flatMap { $0.parts }

    /// The exit status if the machine lacks a program.
    package static let lacksProgram: Int32 = 69

    /// Returns the requirements of a machine for its part of a fault.
    package static func needs(_ fault: Fault, on machine: String) -> [String] {
        (fault.kind as? any LastingFault)?.needs(isNamed: fault.machines.contains(machine)) ?? []
    }

    /// Returns the programs that faults need. The guest image has all of them.
    package static func programs(of faults: [Fault]) -> [String] {
        Set(faults.flatMap { ($0.kind as? any LastingFault)?.programs ?? [] }).sorted()
    }

    /// Returns the command that runs the program from its input. It keeps the program on the machine, whose timers call it.
    ///
    /// - Parameter words: `check NEED…`, `begin NEED…`, `verify active|ended` or `kill PROCESS`.
    package static func command(_ words: [String]) -> String {
        // Each call has its own file, because the program of a killed command may still be waiting for the lock.
        let start = #"file=$0.$$; trap 'rm -f "$file"' EXIT; mkdir -p "${0%/*}" && cat >"$file" && bash "$file" "$@""#
        return ShellWord.quote(all: ["sudo", "sh", "-c", start, "/run/lab-faults/new"] + words)
    }

    /// - Parameter call: the program's last line.
    package static func text(_ plan: FaultPlan?, call: String = #"main "$@""#) -> String {
        var rows = plan?.states.flatMap { end, state in state.values.map { ["\(end)"] + $0 } } ?? []
        for case .plan(let name, let value) in parts { if let plan { rows.append(["0", name, value(plan)]) } }
        if let plan { rows.append(["0", "record", plan.effects.map { "\($0.id):\($0.end)" }.joined(separator: " ")]) }
        return """
            \(ShellScript([PackageResources.faults_sh] + kinds.map { $0.script }).text)
            PARTS=(\(ShellWord.quote(all: FaultPlan.State(effects: []).values.map { $0[0] })))
            PLAN=(\(ShellWord.quote(all: rows.flatMap(\.self))))
            \(call)

            """
    }
}
