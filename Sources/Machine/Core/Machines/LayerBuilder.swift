import Basics
import Crypto
import DockerAPI
import Foundation
import MachineHost
import MachineModel

/// Builds custom layers: customizes a temporary machine, takes its identity away, and keeps its changes.
///
/// That machine has the name, the address and the staging folder of the one that needs the layer. So it disappears after a failure or a
/// crash, as that one would.
struct LayerBuilder: Sendable {
    /// A layer, and the shared lock that prevents its removal while a machine is created from it.
    typealias Use = (layer: CustomLayer, lock: FileLock)

    let machines: Machines
    let request: CreateRequest
    let log: Log

    private var host: LibvirtHost { request.isContainer ? machines.containerHost : machines.host }

    /// The script that installs Docker in a cloud image; nil if the machine has Docker already, or gets none.
    private var installURL: String? {
        guard request.system != nil, request.hasEngine else { return nil }
        return request.engine.installURL.isEmpty ? CreateRequest.defaultInstallURL : request.engine.installURL
    }

    private var needsSSHFS: Bool { request.system != nil && !request.folders.isEmpty }

    /// Returns the layer that the request needs; nil if the image is enough. Concurrent processes build it only once.
    func ensure() async throws -> Use? {
        guard !request.sharedCustomization.isEmpty || installURL != nil || needsSSHFS else { return nil }
        let content = try request.sharedCustomization.digest()
        let image =
            if let system = request.system {
                try await machines.image(of: system, log: log).digest
            } else {
                try ImageCache(store: machines.store).guestImage(digest: request.image).digest
            }
        var engine: URL?
        if let source = request.customization.engine {
            engine = try await EngineCache(store: machines.store).archive(for: source, log: log)
        }
        // Options of the engine decide how it stores the images that a script loads.
        let parts =
            [image, "\(request.isContainer)", content, engine?.lastPathComponent ?? "", request.engine.storageDriver]
            + request.engine.arbitraryFlags + (request.system == nil ? [] : [installURL ?? "", "\(needsSSHFS)", request.sshUser])
        let key = Self.digest(of: parts)
        if let use = try await find(key) { return use }
        let lock = try await FileLock.acquire(machines.store.templateLock("layer-\(key)"))
        defer { withExtendedLifetime(lock) {} }
        if let use = try await find(key) { return use }

        // Machines may still be based on an earlier build, so the new one needs another name.
        let taken = try await layers().map(\.digest)
        var digest = key
        while taken.contains(digest) { digest = Self.digest(of: [digest]) }
        let use = try await FileLock.acquire(machines.store.templateLock(digest), isShared: true)
        let layer = try await ProvisioningAccess.grant(to: request, of: machines) { access in
            try await build(digest, key: key, image: image, engine: engine, access: access)
        }
        await machines.removeOutdatedLayers()
        return (layer, use)
    }

    private static func digest(of parts: [String]) -> String {
        SHA256.hash(data: Data(parts.joined(separator: "\0").utf8)).prefix(6).hexadecimal
    }

    private func layers() async throws -> [CustomLayer] {
        // Creating the machine explains a libvirt that does not answer.
        do { return try await host.perform { try DiskPool.find($0)?.layerNotes() ?? [] } } catch MachineError.libvirtUnavailable {
            return []
        }
    }

    /// Returns the current build of a layer; nil if there is none, or if it is too old for the request.
    private func find(_ key: String) async throws -> Use? {
        let layers = (try? await layers()) ?? []
        guard let layer = layers.first(where: { $0.key == key && !$0.isOutdated(among: layers) }),
            layer.created >= request.freshSince ?? .distantPast
        else { return nil }
        let lock = try await FileLock.acquire(machines.store.templateLock(layer.digest), isShared: true)
        // Another process may have removed it meanwhile.
        return try await host.perform { try DiskPool.find($0)?.customLayer(layer.digest) }.map { ($0, lock) }
    }

    private func build(_ digest: String, key: String, image: String, engine: URL?, access: ProvisioningAccess) async throws
        -> CustomLayer
    {
        let start = Date()
        log("Preparing layer \(digest) for machines with this software, once...")
        let machine = try await machines.createDomain(temporaryRequest(hasOtherEngine: engine != nil), upon: nil) { line in
            // Only a cloud image takes long enough to need reports.
            if request.system != nil, let own = line.wholeMatch(of: #/\(\S+\) (.*)/#) { log(String(own.1)) }
        }
        guard let driver = machine.driver as? any DomainDriver else { preconditionFailure("the machine is a domain") }
        let customizer = Customizer(machine: machine, log: log)
        if let engine, let source = request.customization.engine {
            log("Installing Docker \(source)...")
            try await customizer.installEngine(engine, isNew: true)
            try await configureEngine(of: machine)
        }
        do {
            let shared = request.sharedCustomization
            try await customizer.copyFiles(of: shared, restartsEngine: !shared.scripts.isEmpty)
            try await access.open(for: machine)
            let downloads = needsSSHFS || installURL != nil || !shared.packages.isEmpty || shared.isFileServer
            try await ForwardingCheck(machine: machine, request: request, downloadsPackages: downloads).run(log: log)
            if needsSSHFS { try await customizer.installSSHFS() }
            if let installURL {
                try await customizer.installEngine(withScriptAt: installURL)
                // Scripts may use the engine.
                if !shared.scripts.isEmpty { try await configureEngine(of: machine) }
            }
            try await customizer.installPackages(of: shared)
            try await customizer.run(shared.scripts)
            try await customizer.warnOfFilesHidden(by: request.folders)
        } catch MachineError.failed(let reason) where request.userData != nil {
            throw MachineError.failed("\(reason)\nThe user data come after this part of the provisioning, on each machine.")
        }
        log("Saving the layer...")
        let settings = try await customizer.seal(hasEngine: request.hasEngine)
        try await driver.waitUntilOff(driver.requireDomain())
        var layer = CustomLayer(digest: digest, image: image, isLight: request.isContainer, daemonFile: settings, created: start)
        layer.inputs = key == digest ? nil : key
        layer.size = try await driver.saveChanges(as: layer, work: machine.folder)
        try await host.perform { [layer] in try DiskPool.ensure($0).complete(layer, work: machine.folder) }
        try await driver.remove { _ in }
        for name in try FileManager.default.contentsOfDirectory(atPath: machine.folder.path) where name != "lock" {
            try FileManager.default.removeItem(at: machine.folder.appending(path: name))
        }
        return layer
    }

    /// Gives the temporary machine's engine the options of the request.
    private func configureEngine(of machine: Machine) async throws {
        var configuration = machine.configuration
        configuration.options.engine = request.engine
        configuration.driver.system?.hasEngine = true
        let configured = machines.machine(configuration, driver: machine.driver, folder: machine.folder)
        if request.system != nil { try await Customizer(machine: configured, log: log).openPorts() }
        try await configured.provision(with: Provisioner(machine: configured, log: { _ in }, removesOnFailure: true))
    }

    /// - Parameter hasOtherEngine: true leaves out the engine's options, which that of the guest image may not know.
    private func temporaryRequest(hasOtherEngine: Bool) -> CreateRequest {
        var bare = request
        (bare.customization, bare.disksMB, bare.cards, bare.folders) = (Customization(), [], [], [])
        (bare.startsCold, bare.diskMB) = (true, CreateRequest(name: "").diskMB)
        (bare.userData, bare.hasEngine) = (nil, request.system == nil)
        if hasOtherEngine { bare.engine = EngineOptions() }
        return bare
    }
}
