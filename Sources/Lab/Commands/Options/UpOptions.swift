import ArgumentParser
import Foundation
import GoFlags
import LabCore
import MachineCore
import MachineModel

/// Options of `up` and `run` for bringing a lab up.
struct UpOptions: ParsableArguments {
    @Option(
        help:
            "Orchestrator of the swarm: \(Orchestrator.allCases.map(\.rawValue).joined(separator: " or ")). (default: as in the lab file; else engine for tests where it can run, and swarmd)"
    )
    var orchestrator: Orchestrator?

    @ArgumentParser.Flag(
        help: """
            Create light machines (containers) instead of virtual machines, which is much faster without KVM. They share the host's kernel, and their checkpoints save disks, not RAM. ($MACHINE_LIGHT)
            """)
    var light = false

    @ArgumentParser.Flag(
        inversion: .prefixedNo,
        help: """
            Keep Docker's timeouts for lost nodes and leaders. --no-faithful shortens them. ($MACHINE_FAITHFUL; default: as in the lab file, or else on)
            """)
    var faithful: Bool?

    @Option(
        help: ArgumentHelp(
            "Version of Docker on all machines: 20.10, 26, 27, 28, 29, or the path of an archive. lab run also accepts a list such as 26,28, and runs once for each version.",
            valueName: "version"))
    var engineVersion: String?

    @Option(
        help: ArgumentHelp(
            "Seed that chooses one puzzle of the lab, and one value of each constant that has several. (default: lab learn chooses at random, lab run takes "
                + "all puzzles)", valueName: "number"))
    var seed: Int?

    @OptionGroup var network: AllowOptions

    @ArgumentParser.Flag(help: "Build the lab, its provisioning layers and its set-up again, although they are cached.")
    var fresh = false

    @Option(help: "Number of machines to create in parallel.")
    var parallel = 4

    @ArgumentParser.Flag(help: "Keep the new machines after a failure.")
    var keepOnFailure = false

    @Option(help: ArgumentHelp("Time limit for all nodes to become ready. (default: 10m)", valueName: "time"))
    var swarmTimeout: TimeArgument?

    func validate() throws {
        guard (1...64).contains(parallel) else { throw ValidationError("--parallel must be between 1 and 64, not \(parallel)") }
        _ = try engines.all()
    }

    var engines: VariantList<EngineSource> { .init(option: "--engine-version", noun: "versions", text: engineVersion) }

    var isLight: Bool { light || Self.wantsLightMachines }

    /// Reads `docker-machine`'s variable, so that one setting applies to both programs.
    static var wantsLightMachines: Bool { LightMachines.areWanted(in: ProcessInfo.processInfo.environment) == true }

    /// Nil if the lab decides. The variable can only turn it on.
    var isFaithful: Bool? { faithful ?? (Self.wantsFaithfulSwarms ? true : nil) }

    static var wantsFaithfulSwarms: Bool {
        ProcessInfo.processInfo.environment["MACHINE_FAITHFUL"].flatMap(GoLiteral.bool) == true
    }

    /// Returns the orchestrator of `LAB_TEST_ORCHESTRATOR`, for tests whose options and lab file name none.
    static func testOrchestrator() throws -> Orchestrator? {
        let text = CommandContext.current.environment["LAB_TEST_ORCHESTRATOR", default: ""].trimmingCharacters(
            in: .whitespacesAndNewlines)
        guard !text.isEmpty else { return nil }
        guard let orchestrator = Orchestrator(rawValue: text.lowercased()) else {
            throw ValidationError("LAB_TEST_ORCHESTRATOR is \"\(text)\"; use engine for Docker's Swarm mode, or swarmd")
        }
        return orchestrator
    }

    /// - Throws: `ValidationError` if several engine versions are given.
    func flags() throws -> LabSettings.Flags {
        var flags = LabSettings.Flags()
        flags.orchestrator = orchestrator
        flags.isLight = isLight ? true : nil
        flags.isFaithful = isFaithful
        flags.engine = try engines.only()
        flags.seed = seed
        flags.isFresh = fresh
        flags.allowed = try network.allowed
        return flags
    }

    var lab: BuildOptions {
        BuildOptions(parallel: parallel, keepsOnFailure: keepOnFailure, timeout: swarmTimeout?.duration ?? .seconds(600))
    }
}
