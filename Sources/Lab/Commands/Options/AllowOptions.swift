import ArgumentParser
import MachineModel

/// The option that opens parts of a closed network.
struct AllowOptions: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            """
            Let the machines of a closed network reach HOST[:PORT], a port of the host (host:PORT), internet or all. Deployments, tests, \
            classes and third-party lessons close the network; none closes any other lab.
            """, valueName: "target"))
    var allow: [String] = []

    func validate() throws {
        do { _ = try allowed } catch { throw ValidationError("--allow: \(error)") }
    }

    /// Nil without the option.
    var allowed: [Allowance]? {
        get throws { allow.isEmpty ? nil : try Allowance.list(allow) }
    }
}
