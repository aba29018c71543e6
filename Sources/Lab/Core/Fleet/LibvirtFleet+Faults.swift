import Foundation
import LabFile
import MachineHost
import MachineModel

extension LibvirtFleet {
    /// The hidden command that ends holds, and the line that it prints when it can.
    package static let faultTimer = (verb: "end-faults", greeting: "Waiting for the end of the faults")

    public func hold(_ name: String, _ holds: Set<Hold>, log: @escaping @Sendable (String) -> Void) async throws {
        try await machines.hold(name, holds, log: log)
    }

    public func holds(of name: String) async throws -> Set<Hold> { try await machines.holds(of: name) }

    public func restore(_ name: String, from checkpoint: String) async throws {
        try await machines.restore(name, from: checkpoint) { _ in }
    }

    public func startFaultTimer(for lab: String) async throws {
        let files = LabStore(root: machines.store.root).faultTimerFiles(lab)
        let timer = BackgroundProcess(pidFile: files.pid, logFile: files.log, mark: Self.faultTimer.verb)
        guard let own = Program.companion("lab") else {
            throw LabError("cannot start the process that would end the fault, because the program lab is not beside this one")
        }
        // The path of the store names its instance.
        let program = ["-u", "LAB_INSTANCE", own.path, Self.faultTimer.verb]
        let options = ["--storage-path", machines.store.root.path, "--libvirt-uri", machines.libvirtURI, lab]
        try await timer.start(URL(filePath: "/usr/bin/env"), program + options)
        try await timer.waitUntilReady(saying: Self.faultTimer.greeting, as: "the process that would end the fault")
    }
}
