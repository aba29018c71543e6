import Basics
import Crypto
import DockerAPI
import Foundation
import Libvirt
import MachineHost
import MachineModel

/// Builds templates: boots a machine without identity, waits until its engine answers, and freezes it.
struct TemplateBuilder: Sendable {
    let host: LibvirtHost
    let store: MachineStore
    let timeout: Duration
    /// The engine's configuration in the template. A fork with the same one has nothing to reload.
    let engine: EngineConfiguration

    /// The reason why a template cannot be built. Machines can boot without one.
    struct Failure: Error, CustomStringConvertible {
        let description: String
    }

    /// Returns true if this libvirt can fork machines. It must be on this host, because QEMU receives open files.
    static func isPossible(uri: String) -> Bool { LibvirtHost(uri: uri).isLocal }

    /// Returns the template for a recipe, and true if it was built now. Concurrent processes build it only once.
    func ensure(_ recipe: TemplateRecipe, log: @escaping Log) async throws -> (template: MachineTemplate, built: Bool) {
        let digest = recipe.digest
        if let found = try await find(digest) { return (found, false) }
        let path = store.templateLock(digest)
        try MachineStore.makeFolder(path.deletingLastPathComponent())
        // Machines that are being created from the template share the lock. There is no need to wait for them.
        var lock = try FileLock.tryAcquire(path)
        var polling = Polling(within: FileLock.timeout, every: .milliseconds(200))
        while lock == nil {
            guard try await polling.next() else { throw FileLock.timedOut(waitingFor: path) }
            if let found = try await find(digest) { return (found, false) }
            lock = try FileLock.tryAcquire(path)
        }
        defer { withExtendedLifetime(lock) {} }
        if let found = try await find(digest) { return (found, false) }
        try await requireUnused(digest)
        let with = recipe.swarmd == nil ? "" : " with swarmd"
        log("Building the template for machines of \(recipe.memoryMiB) MB and \(recipe.cpus) CPU\(with), once: booting it...")
        let work = store.cache.appending(path: ".building-template-\(digest)")
        try? FileManager.default.removeItem(at: work)
        try MachineStore.makeFolder(work)
        defer { try? FileManager.default.removeItem(at: work) }
        do {
            let template = try await build(recipe, digest: digest, work: work, log: log)
            await removeTemplates(outdatedBy: template)
            return (template, true)
        } catch {
            // In a task of its own, because this one may be cancelled.
            await Task { [self] in try? await discard(digest) }.value
            throw error
        }
    }

    /// Prevents the template's removal until a machine's disk is based on it.
    ///
    /// - Returns: nil if the template has been removed.
    func use(_ template: MachineTemplate) async throws -> FileLock? {
        let lock = try await FileLock.acquire(store.templateLock(template.digest), isShared: true)
        return try await find(template.digest) == nil ? nil : lock
    }

    /// Removes the unused templates of another QEMU or host kernel, which no new machine can fork any more.
    private func removeTemplates(outdatedBy current: MachineTemplate) async {
        let templates = (try? await host.perform { try DiskPool.find($0)?.templates() }) ?? []
        for template in templates where template.isOutdated(by: current) {
            guard let lock = try? FileLock.tryAcquire(store.templateLock(template.digest)) else { continue }
            try? await host.perform { try DiskPool.find($0)?.removeTemplate(template.digest) }
            withExtendedLifetime(lock) {}
        }
    }

    private func find(_ digest: String) async throws -> MachineTemplate? {
        try await host.perform { try DiskPool.ensure($0).template(digest) }
    }

    /// Throws if machines are based on a damaged template. Rebuilding it would destroy their disks.
    private func requireUnused(_ digest: String) async throws {
        let users = try await host.perform { try DiskPool.find($0)?.layers(upon: DiskPool.templateDisk(digest)) ?? [] }
        guard users.isEmpty else {
            throw MachineError.failed(
                "template \(digest) is damaged and cannot be rebuilt while machines use it "
                    + "(\(users.joined(separator: ", "))): remove them, or create this machine with --cold")
        }
    }

    /// Stops the template's domain and removes its volumes.
    private func discard(_ digest: String) async throws {
        try await host.perform { connection in
            if let domain = try connection.domain(named: Self.domainName(digest)) { try domain.destroy() }
            try DiskPool.find(connection)?.removeTemplate(digest)
            try DiskPool.find(connection)?.removeDisk(of: Self.domainName(digest))
        }
    }

    static func domainName(_ digest: String) -> String { "swarmlab-template-\(digest)" }

    private func build(_ recipe: TemplateRecipe, digest: String, work: URL, log: @escaping Log) async throws -> MachineTemplate {
        // A build that was killed may have left files. The lock guarantees that no other build is running.
        try await discard(digest)
        let (domain, sharesMemory) = try await boot(recipe, digest: digest, log: log)
        do {
            let shell = AgentShell(domain: domain)
            try await shell.waitUntilReady(timeout: timeout)
            log("Starting its engine...")
            try await shell.write(engine.daemonJSON(), to: DaemonFile.path)
            let frozen = try await shell.run(Self.preloading + "exec /usr/lib/swarmlab/freeze < /dev/null", timeout: timeout)
            guard frozen.succeeded else {
                throw MachineError.failed("cannot prepare the template: \(frozen.text)\(frozen.errorText)")
            }
            log("Freezing it...")
            return try await blocking { [self] in
                try freeze(domain, recipe: recipe, digest: digest, sharesMemory: sharesMemory, work: work)
            }
        } catch {
            try Task.checkCancellation()
            let tail = await host.consoleTail(of: Self.domainName(digest))
            let text = "\(error)\(tail.map { "\nThe end of its console:\n\($0)" } ?? "")"
            if case MachineError.timedOut = error { throw MachineError.timedOut(text) }
            throw Failure(description: text)
        }
    }

    /// The guest's command that reads the programs which form a swarm and run its first container. All forks then share them in
    /// memory, and none has to read them from its disk.
    private static let preloading = """
        cat /usr/lib/swarmd/swarmd /usr/bin/etcd /usr/bin/containerd-shim-runc-v2 /usr/bin/crun /usr/sbin/nft > /dev/null 2>&1

        """

    /// Starts the template's domain. Its memory is in a file if the host's security policy permits that.
    private func boot(_ recipe: TemplateRecipe, digest: String, log: @escaping Log) async throws -> (Domain, Bool) {
        let store = store.root.path
        return try await host.perform { connection in
            let pool = try DiskPool.ensure(connection)
            let type = recipe.hardwareAcceleration ? "kvm" : "qemu"
            let volumes = try pool.createTemplateVolumes(
                digest, base: recipe.base, memoryMiB: recipe.memoryMiB,
                owner: try connection.hypervisorOwner(virtualizationType: type))
            var xml = recipe.domain(name: Self.domainName(digest), uuid: UUID().uuidString.lowercased())
            xml.disk = volumes.disk
            xml.disks = try pool.createEmptyDisks(of: Self.domainName(digest), sizesMB: recipe.disksMB)
            xml.store = store
            xml.isConnected = false
            xml.consoleLog = try pool.consoleLog(of: Self.domainName(digest))
            if recipe.mayShareMemory {
                xml.memory = DomainXML.MemoryFile(path: volumes.memory, isWritten: true)
                do throws(LibvirtError) { return (try connection.createDomain(xml: xml.text), true) } catch {
                    log(
                        "QEMU cannot keep the template's memory in \(volumes.memory), so every machine gets a copy: \(error.message)"
                    )
                }
            }
            try pool.removeTemplateMemory(digest)
            xml.memory = nil
            return (try connection.createDomain(xml: xml.text), false)
        }
    }

    /// Connects the network card, stops the guest and saves its state. Blocks.
    private func freeze(
        _ domain: Domain, recipe: TemplateRecipe, digest: String, sharesMemory: Bool, work: URL
    ) throws -> MachineTemplate {
        // The guest's interface is down, so nothing is sent. Forks start with a connected card.
        try domain.updateDevice(xml: recipe.domain(name: "", uuid: "").interface, live: true, config: false)
        try domain.suspend()
        let file = work.appending(path: "state")
        try Data().writePrivately(to: file)
        let handle = try FileHandle(forWritingTo: file)
        try MigrationStream(domain: domain, leavesOutSharedMemory: sharesMemory).save(to: handle)
        try handle.close()
        try domain.destroy()
        var hash = SHA256()
        hash.update(data: try Data(contentsOf: file, options: .mappedIfSafe))
        let template = MachineTemplate(
            digest: digest, image: recipe.image.digest, memoryMiB: recipe.memoryMiB, cpus: recipe.cpus,
            sharesMemory: sharesMemory, swarmdDigest: recipe.swarmd?.digest, daemonFile: try engine.daemonJSON(),
            hypervisor: recipe.hypervisor, created: Date(),
            stateDigest: hash.finalize().hexadecimal, diskModified: "", memoryModified: nil,
            stateModified: "")
        let connection = try host.connection()
        try DiskPool.find(connection)?.removeDisk(of: Self.domainName(digest))
        return try DiskPool.ensure(connection).completeTemplate(template, state: file)
    }
}
