import Foundation
import GoFlags
import MachineHost
import MachineModel

/// `image template`: builds the template that `create` forks, so that the first `create` does not have to.
enum TemplateCommand {
    static let verb = Verb(
        "template", usage: "Build the template that machines are forked from",
        description: "Argument is the digest of a guest image; default is the current one.", argumentsUsage: "[digest]",
        flags: [
            .int("memory", default: 1024, env: "LIBVIRT_MEMORY_SIZE", usage: "Memory in MiB of the machines"),
            .int(
                "cpus", default: 1, env: "LIBVIRT_CPU_COUNT",
                usage: "Number of virtual CPUs of the machines; -1 for as many as the host has"),
            .string(
                "orchestrator", default: Orchestrator.swarmd.rawValue, env: "MACHINE_ORCHESTRATOR",
                usage: CreateFlags.orchestratorUsage),
        ], run: run)

    static func run(_ session: Session) async throws -> Int32 {
        let request = try request(session, hostCPUs: ProcessInfo.processInfo.processorCount)
        let clock = SuspendingClock()
        let start = clock.now
        let template = try await Progress.show { log in
            try await session.machines.buildTemplate(request) { log("(template) \($0)") }
        }
        Terminal.out(outcome(template, of: request, took: clock.now - start))
        return 0
    }

    /// Returns the request for the template. It reads the same environment variables as `create`.
    static func request(_ session: Session, hostCPUs: Int) throws -> CreateRequest {
        guard session.names.count <= 1 else {
            throw UsageError(
                output: session.invocation.help, message: "Error: Expected at most one image digest as an argument")
        }
        let (memory, cpus) = (session.invocation.flags.int("memory"), session.invocation.flags.int("cpus"))
        if let problem = ResourceLimits.memoryProblem(memory) ?? ResourceLimits.cpuProblem(cpus) {
            throw UsageError(message: problem)
        }
        var request = CreateRequest(name: "template")
        request.memoryMiB = memory
        request.cpus = ResourceLimits.resolveCPUs(cpus, hostCPUs: hostCPUs)
        request.orchestrator = try Orchestrator(session.invocation.flags)
        if let word = session.names.first ?? session.environment["LIBVIRT_IMAGE"], !word.isEmpty {
            let image = try ImageCache(store: session.machines.store).find(word)
            guard image.kind == .node else { throw MachineError.failed("\(image.digest) is not a guest image") }
            request.image = image.digest
        }
        return request
    }

    static func outcome(_ template: (digest: String, built: Bool), of request: CreateRequest, took: Duration) -> String {
        let size = "\(request.memoryMiB) MiB, \(request.cpus) \(request.cpus == 1 ? "CPU" : "CPUs")"
        return template.built
            ? "Built template \(template.digest) (\(size)) in \(took.components.seconds) s."
            : "The template \(template.digest) (\(size)) is up to date."
    }
}
