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
    func ensure() async throws -> CustomLayer? {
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
        // Options of the engine decide how it stores the images that a script pulls.
        let parts =
            [image, "\(request.isContainer)", content, engine?.lastPathComponent ?? "", request.engine.storageDriver]
            + request.engine.arbitraryFlags + (request.system == nil ? [] : [installURL ?? "", "\(needsSSHFS)", request.sshUser])
        let digest = SHA256.hash(data: Data(parts.joined(separator: "\0").utf8)).prefix(6).hexadecimal
        if let found = try await find(digest) { return found }
        let lock = try await FileLock.acquire(machines.store.templateLock(digest))
        defer { withExtendedLifetime(lock) {} }
        if let found = try await find(digest) { return found }
        return try await machines.whileProvisioning(request) { try await build(digest, image: image, engine: engine) }
    }

    private func find(_ digest: String) async throws -> CustomLayer? {
        // Creating the machine explains a libvirt that does not answer.
        try? await host.perform { try DiskPool.find($0)?.customLayer(digest) }
    }

    private func build(_ digest: String, image: String, engine: URL?) async throws -> CustomLayer {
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
            if needsSSHFS { try await customizer.installSSHFS() }
            if let installURL {
                try await customizer.installEngine(withScriptAt: installURL)
                // Scripts pull their images through the cache.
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
        var layer = CustomLayer(digest: digest, image: image, isLight: request.isContainer, daemonFile: settings, created: Date())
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
