import ArgumentParser
import Foundation
import LabCore
import LabFile
import MachineModel

struct Validate: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: "Check a lab file and report errors with line and column.",
        discussion: "Also objects to what lab up would refuse, such as a missing folder, file or image.")

    @OptionGroup var options: LabOptions

    @Option(help: "Output format: text, or json with the keys name, steps, strict, faithful, savesMemory and testOrchestrator.")
    var format = OutputFormat.text

    @Flag(help: "Check only the lab file, and not the folders, files and images that it names.")
    var fileOnly = false

    @Argument(help: "The lab file.", completion: .file(extensions: ["yaml", "yml"]))
    var file: String?

    func run() async throws {
        let testOrchestrator = try UpOptions.testOrchestrator()
        let found: LabLocator.Found
        do {
            found = try options.find(file)
            let problems = fileOnly ? [] : await LabValidation(found, store: options.store).problems()
            guard problems.isEmpty else { throw InvalidLabFile(file: found.file.shownPath, diagnostics: problems) }
        } catch let error as InvalidLabFile {
            Terminal.print(error.description, to: format == .json ? .errors : .output)
            if format == .json { try Terminal.print(json: ErrorReport(event: nil, error: error.description, exitStatus: 1)) }
            throw ExitCode(1)
        }
        guard format == .text else {
            let lab = found.topology
            var flags = LabSettings.Flags()
            flags.isTest = true
            flags.isLight = UpOptions.wantsLightMachines
            flags.isFaithful = UpOptions.wantsFaithfulSwarms ? true : nil
            flags.defaultOrchestrator = testOrchestrator
            let settings = try await LabSettings.resolve(flags, for: found, storedIn: nil, on: options.fleet())
            let areVirtual = lab.machines.map(\.request).allSatisfy {
                !$0.isContainer && (try? DriverKind(name: $0.driverName)) == .libvirt
            }
            let savesMemory = settings.capabilities.savesMemory && areVirtual
            return Terminal.print(
                #"{"name": "\#(lab.name)", "steps": \#(lab.steps.count), "strict": \#(lab.isStrict), "#
                    + #""faithful": \#(settings.isFaithful), "savesMemory": \#(savesMemory), "#
                    + #""testOrchestrator": "\#(settings.orchestrator.rawValue)"}"#
            )
        }
        let shown = found.file.shownPath
        let advice = found.topology.scriptAdvice(in: found.file.deletingLastPathComponent())
        for warning in (found.warnings + advice + found.topology.lostValues + found.topology.silentChecks).sorted() {
            Terminal.print(warning.text(file: shown))
        }
        let topology = found.topology
        let roles = [(topology.managers.count, "manager"), (topology.workers.count, "worker")]
            .filter { $0.0 > 0 }.map { "\($0.0) \($0.1)\($0.0 == 1 ? "" : "s")" }
        let machines = "\(topology.machines.count) machine\(topology.machines.count == 1 ? "" : "s")"
        let detail = roles.isEmpty ? machines : "\(machines) (\(roles.joined(separator: ", ")))"
        Terminal.print("\(shown): valid: lab \"\(topology.name)\", \(detail), \(topology.steps.count.counted("step"))")
    }
}
