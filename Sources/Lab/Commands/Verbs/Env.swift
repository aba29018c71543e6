import ArgumentParser
import Foundation
import LabCore
import LabFile

struct Env: LabVerb {
    static let configuration = CommandConfiguration(
        abstract: "Print the shell commands that point the Docker client at a manager of the lab.",
        usage: "eval $(lab env [<lab>])")

    @OptionGroup var options: LabOptions
    @OptionGroup var output: OutputOptions

    @Option(help: ArgumentHelp("Use this machine instead of the first manager.", valueName: "machine"))
    var on: String?

    @Flag(
        help: "Close the lab's network, and print the environment of its tests as JSON. A variable with null has to be removed.")
    var forTests = false

    @Argument(help: "Lab file, or name of a lab that is up.")
    var lab: String?

    var remote: RemoteUse { .init(lab: lab, placement: .existing, reads: [], writes: [], relay: .environment) }

    func run() async throws {
        let workspace = try await options.workspace(lab, for: .looking)
        guard !forTests else { return try Terminal.print(json: await workspace.testEnvironment().changes) }
        let name = try await machine(workspace)
        try workspace.checkAwake(try await workspace.machines().filter { $0.name == name })
        let values = try await workspace.fleet.engines.environment(of: name)
        let exceptions = Self.proxyExceptions(
            for: await workspace.fleet.host.directAddresses(), in: ProcessInfo.processInfo.environment)
        guard output.format == .text else { return try Terminal.print(json: values.merging(exceptions.map { ($0, $1) }) { $1 }) }
        // The order and the quotes of docker-machine.
        for key in ["DOCKER_TLS_VERIFY", "DOCKER_HOST", "DOCKER_CERT_PATH", "DOCKER_MACHINE_NAME"] {
            guard let value = values[key] else { continue }
            Terminal.print("export \(key)=\"\(Self.escaped(value))\"")
        }
        exceptions.forEach { Terminal.print("export \($0.name)=\"\(Self.escaped($0.value))\"") }
        Terminal.print(
            "# Run this command to configure your shell: \n# eval $(lab env \(workspace.name)\(on.map { " --on \($0)" } ?? ""))")
    }

    private func machine(_ workspace: Workspace) async throws -> String {
        if let on { return try MachineSelection(on).machines(of: workspace.topology)[0] }
        if let manager = workspace.topology.managers.first { return manager.name }
        let observed = try await SwarmState.captureNodes(workspace)
        if let manager = observed.machines.first(where: { $0.node?.role == .manager })
            ?? observed.machines.first(where: { $0.machine != nil })
        {
            return manager.name
        }
        throw workspace.store.notUp(workspace.name)
    }

    /// Returns the variables that exempt the machines from the user's proxy; none without a proxy.
    static func proxyExceptions(for addresses: [String], in environment: [String: String]) -> [(name: String, value: String)] {
        func value(_ names: String...) -> String? { names.lazy.compactMap { environment[$0] }.first { !$0.isEmpty } }
        guard value("https_proxy", "HTTPS_PROXY", "http_proxy", "HTTP_PROXY", "all_proxy", "ALL_PROXY") != nil else { return [] }
        var exceptions: [(name: String, value: String)] = []
        for (name, own) in [("NO_PROXY", value("NO_PROXY", "no_proxy")), ("no_proxy", value("no_proxy", "NO_PROXY"))]
        where own != "*" {
            let known = own?.split(separator: ",").map(String.init) ?? []
            let all = known + addresses.filter { !known.contains($0) }
            exceptions.append((name, all.joined(separator: ",")))
        }
        return exceptions
    }

    private static func escaped(_ value: String) -> String {
        value.map { "\\\"$`".contains($0) ? "\\\($0)" : String($0) }.joined()
    }
}
