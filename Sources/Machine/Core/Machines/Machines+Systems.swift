import Foundation
import MachineHost
import MachineModel
import Processes

/// Machines that run a cloud image in place of the guest image.
extension Machines {
    /// Returns the image of a system, after checking that this computer can run it.
    public func image(of system: SystemSource, log: @escaping Log) async throws -> SystemCache.Image {
        for tool in [HostTool.xorriso, .diskConverter] where Command.path(of: tool.name) == nil {
            throw MachineError.preCreateCheck(
                "a cloud image needs the program \(tool.name): \(tool.installation ?? "install it")")
        }
        if case .published(let publication) = system.origin, publication.level >= 2, try await !processor(log: log).hasLevel2 {
            throw MachineError.preCreateCheck("\(system) \(BootWatch.level2)")
        }
        return try await SystemCache(store: store).image(for: system, log: log)
    }

    /// Removes a cloud image from the cache and from libvirt's storage pool, with its layers.
    ///
    /// - Throws: `MachineError.failed` if machines are based on it.
    public func removeSystemImage(_ digest: String) async throws {
        do { try await host.perform { try DiskPool.find($0)?.removeBase(digest: digest) } } catch MachineError.libvirtUnavailable
        {
            // Without a connection, no copy in a storage pool can be removed.
        }
        try SystemCache(store: store).remove(digest)
    }

    /// Boots a machine in its staging folder, and waits until cloud-init has finished and its engine, if it has one, answers.
    func createSystemMachine(
        _ request: CreateRequest, _ system: SystemSource, _ configuration: HostConfiguration, _ layer: CustomLayer?,
        log: @escaping Log
    ) async throws -> Machine {
        var configuration = configuration
        let driverLog: Log = { log("(\(request.name)) \($0)") }
        do { try await checkNoDomain([request.name]) } catch { throw MachineError.preCreateCheck("\(error)") }
        let image = try await image(of: system, log: driverLog)
        if try await firmware(of: image) == .uefi { configuration.driver.system?.firmware = .uefi }
        let processor = try await processor(log: driverLog)
        configuration.driver.image = image.digest
        try stage(configuration)
        log("Creating machine...")
        if !processor.isAccelerated { driverLog("Emulating the processor, so a boot takes minutes.") }
        if !processor.hasLevel2 {
            driverLog("Programs for x86-64-v2, such as those of RHEL 9, will not start: they need KVM or QEMU 8.")
        }

        let folder = store.stagingFolder(of: request.name)
        let driver = try await Self.explaining(Self.driverError) {
            let below = try await resources.ensureBase(image, layer: layer, log: driverLog)
            let subnet = try await reserveAddresses(for: request, &configuration, resources)
            driverLog("Creating SSH key...")
            try await SSHClient.makeKey(at: folder.appending(path: "id_rsa").path)
            let key = try String(contentsOf: folder.appending(path: "id_rsa.pub"), encoding: .utf8)
            let work = folder.appending(path: "seed")
            defer { try? FileManager.default.removeItem(at: work) }
            let seed = CloudSeed(configuration: configuration.driver, subnet: subnet, publicKey: key, userData: request.userData)
            let driver = libvirtDriver(configuration.driver, folder: folder, timeout: request.timeout)
            try await driver.create(
                upon: below, seed: seed.write(in: work), hardwareAcceleration: processor.isAccelerated, log: driverLog)
            return driver
        }
        log("Waiting for machine to be running, this may take a few minutes...")
        try await Self.explaining("Error waiting for machine to be running") {
            try await driver.waitForFirstBoot(
                hasUserData: request.userData != nil, isKept: request.keepsOnFailure, log: driverLog)
        }
        let machine = machine(configuration, driver: driver, folder: folder)
        let provisioner = Provisioner(
            machine: machine, log: log, timeout: request.timeout, removesOnFailure: !request.keepsOnFailure)
        if request.hasEngine { try await provisioner.ensureRegistry() }
        // No error, because the system may need nothing of this computer, or have a firewall of its own.
        if let obstacle = try? await NetworkProbe(machine: machine).obstacle() { driverLog(LogLine.warning(obstacle.sentence)) }
        guard request.hasEngine else { return machine }
        log("Provisioning with \(system)...")
        try await Self.explaining("Error running provisioning") {
            try await Customizer(machine: machine, log: driverLog).openPorts()
            try await machine.provision(with: provisioner)
        }
        return machine
    }

    /// Returns the firmware that boots an image, after checking that the host has it.
    private func firmware(of image: SystemCache.Image) async throws -> Firmware {
        let firmware = try await SystemDisk(image.disk).firmware()
        if firmware == .uefi, try await host.perform({ try !$0.hasUEFI }) {
            let installation = PackageManager.installation(of: "ovmf", fedora: "edk2-ovmf")
            throw MachineError.preCreateCheck(
                "\(image.source) boots only with UEFI, and libvirt has no firmware for that: \(installation)")
        }
        return firmware
    }

    /// Describes the processor that a cloud image gets here. The test of KVM boots the kernel of the guest image.
    private func processor(log: @escaping Log) async throws -> (isAccelerated: Bool, hasLevel2: Bool) {
        let base = try await resources.ensureBase(ImageCache(store: store).currentGuestImage(), log: log)
        if try await resources.acceleration.verdict(base: base, log: log).works { return (true, true) }
        return (false, try await host.perform { try $0.emulatesSwapCorrectly })
    }
}
