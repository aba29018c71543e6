import Basics
import Foundation
import MachineCore
import MachineHost
import MachineModel

/// The context of one command: its arguments, environment and machines.
struct Session: Sendable {
    let invocation: CommandInvocation
    let machines: Machines
    let environment: [String: String]
    /// `argv`, including the program's name.
    let words: [String]

    init(_ invocation: CommandInvocation, environment: [String: String], words: [String]) {
        self.invocation = invocation
        self.environment = environment
        self.words = words
        let globals = invocation.globals
        let store = MachineStore(root: URL(fileURLWithPath: globals.storagePath))
        var paths = CertificateFiles.Paths(folder: store.certificates)
        if !globals.tlsCACert.isEmpty { paths.authority = URL(fileURLWithPath: globals.tlsCACert) }
        if !globals.tlsCAKey.isEmpty { paths.authorityKey = URL(fileURLWithPath: globals.tlsCAKey) }
        if !globals.tlsClientCert.isEmpty { paths.client = URL(fileURLWithPath: globals.tlsClientCert) }
        if !globals.tlsClientKey.isEmpty { paths.clientKey = URL(fileURLWithPath: globals.tlsClientKey) }
        self.machines = Machines(
            store: store, libvirtURI: globals.libvirtURI.isEmpty ? nil : globals.libvirtURI, certificatePaths: paths)
    }

    var names: [String] { invocation.positionals }
    var program: String { invocation.program }

    /// Returns the machine name on the command line, or `default`.
    ///
    /// - Throws: `UsageError` for several names, or if no name is given and `default` does not exist.
    func machineName() throws -> String {
        guard names.count <= 1 else {
            throw UsageError(output: invocation.help, message: "Error: Expected one machine name as an argument")
        }
        return try names.first ?? defaultMachineName()
    }

    /// Returns the machine names on the command line, or `default`.
    func machineNames() throws -> [String] { try names.isEmpty ? [defaultMachineName()] : names }

    /// Returns the machine names without duplicates, after checking that all machines can be loaded.
    func existingMachineNames() throws -> [String] {
        var seen = Set<String>()
        return try machineNames().filter { seen.insert($0).inserted }.map { try machines.machine($0).name }
    }

    func defaultMachineName() throws -> String {
        guard machines.store.exists("default") else {
            throw UsageError(message: "Error: No machine name(s) specified and no \"default\" machine exists")
        }
        return "default"
    }

    /// Runs an operation on several machines, at most eight at a time.
    ///
    /// Nothing runs if one of the machines cannot be loaded. All failures are reported together at the end.
    func forEachMachine(_ body: @escaping @Sendable (Machine) async throws -> Void) async throws {
        let loaded = try machineNames().map(machines.machine)
        let errors = await resultsConcurrently(loaded, limit: 8, body).compactMap(\.failure)
        try Task.checkCancellation()
        guard errors.isEmpty else {
            throw MachineError.failed(errors.map { "\($0)" }.joined(separator: "\n"))
        }
    }
}

extension Session {
    /// Returns the address of a machine's engine after a successful TLS handshake.
    ///
    /// - Parameter ofSwarm: true for the address of the classic Swarm that the machine manages.
    /// - Throws: `MachineError` that names the failed step.
    func checkedURL(_ machine: Machine, ofSwarm: Bool = false, errorPrefix: String) async throws -> String {
        guard !ofSwarm || machine.configuration.options.swarm.isMaster else {
            throw MachineError.failed(
                "\"\(machine.name)\" is not a swarm master. The --swarm flag is intended for use with swarm masters")
        }
        do {
            if ofSwarm { return try await machine.checkedSwarmURL() }
            let url = try await machine.url()
            try await machine.checkConnection()
            return url
        } catch { throw MachineError.failed("\(errorPrefix): \(error)") }
    }
}
