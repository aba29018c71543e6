import Basics
import Foundation
import MachineHost
import MachineModel
import Processes

/// The files of light machines as of one instant. Their memory cannot be saved, so a rewind is a start after a power failure.
///
/// One script of the host freezes all machines, copies their files, and lets them continue. It does so even if this process is killed.
struct LightCheckpoint: Sendable {
    let name: String
    let machines: [Machine]
    /// libvirt's driver for containers.
    let host: LibvirtHost

    /// - Throws: `MachineError.failed` if a machine has a checkpoint of this name. Nothing has changed then.
    func create() async throws {
        var states: [String] = []
        for machine in machines { states.append(try await machine.state() == .stopped ? "off" : "on") }
        try await run("save", zip(states, folders()).flatMap { [$0, $1] }, doing: "saving checkpoint \"\(name)\"")
    }

    /// - Throws: `MachineError.failed` if a machine has no such checkpoint. Nothing has changed then.
    func rewind(unresponsive: [String], log: @escaping Log) async throws {
        let folders = try await folders()
        // The machines keep their files until the copies are complete.
        let output = try await run("prepare", folders, doing: "reading checkpoint \"\(name)\"")
        // The output may also have messages of the shell.
        let states = output.split(separator: "\n").filter { $0 == "on" || $0 == "off" }
        guard states.count == machines.count else {
            throw MachineError.failed("checkpoint \"\(name)\" does not say which machines were on: rewind to another one")
        }
        // All machines get their files back, or none.
        try await uninterrupted {
            try await mapConcurrently(machines) { if try await $0.stateIfPresent() != .stopped { try await $0.kill { _ in } } }
            try await run("restore", folders, doing: "restoring checkpoint \"\(name)\"")
        }
        try Task.checkCancellation()
        try await mapConcurrently(zip(machines, states).filter { $0.1 == "on" }.map(\.0)) { machine in
            log("Rewinding \"\(machine.name)\"...")
            if unresponsive.contains(machine.name) {
                try await machine.driver.start { _ in }
            } else {
                try await machine.start { _ in }
            }
        }
    }

    func remove() async throws { try await run("remove", folders(), doing: "removing checkpoint \"\(name)\"") }

    private func folders() async throws -> [String] {
        let drivers = machines.compactMap { $0.driver as? ContainerDriver }
        return try await host.perform { connection in try drivers.map { try $0.folder(connection).path } }
    }

    @discardableResult
    private func run(_ verb: String, _ arguments: [String], doing what: String) async throws -> String {
        let script = ShellScript(PackageResources.finish_rewind_sh, PackageResources.light_checkpoint_sh).text
        return try await HostShell(host: host).run(
            #"exec unshare --mount sh -c "$@""#, [script, "sh", verb, name] + arguments, doing: what)
    }
}
