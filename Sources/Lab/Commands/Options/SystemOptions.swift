import ArgumentParser
import MachineModel

/// The option of `up` and `run` that replaces the systems of a lab.
struct SystemOptions: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            "Operating system of the machines that have one in the lab file, or else of all: \(SystemSource.choices). "
                + "lab run also accepts a list, and runs once for each system.", valueName: "system"))
    var system: String?

    var list: VariantList<SystemSource> { .init(option: "--system", noun: "systems", text: system) }

    func validate() throws { _ = try list.all() }
}
