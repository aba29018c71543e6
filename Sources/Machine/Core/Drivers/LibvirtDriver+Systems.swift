import Foundation
import Libvirt
import MachineHost
import MachineModel
import Processes

/// Machines that run a cloud image. They may have no guest agent, so SSH takes its place.
extension LibvirtDriver {
    var ssh: SSHClient { SSHClient(configuration, folder: folder ?? store.folder(of: name)) }

    /// Creates disks and domain, and starts the first boot.
    ///
    /// - Parameter below: path of the cloud image, or of a layer upon it.
    func create(upon below: String, seed: URL, hardwareAcceleration: Bool, log: @escaping Log) async throws {
        log("Creating libvirt domain...")
        try await host.perform { [self] connection in
            let pool = try DiskPool.ensure(connection)
            // cloud-init grows the file system, so the disk has its size before the boot.
            let disk = try pool.createDisk(machine: diskName, upon: below, minimumBytes: diskBytes)
            if let notice = Self.notice(capacity: try pool.capacity(of: disk), wanted: diskBytes) { log(notice) }
            _ = try pool.createEmptyDisks(of: diskName, sizesMB: configuration.disks ?? [])
            try pool.addSeed(seed, of: diskName)
            let xml = try domainXML(connection, base: nil, hardwareAcceleration: hardwareAcceleration)
            log("Starting the VM...")
            try connection.defineDomain(xml: xml.text).start()
        }
    }

    /// Waits until cloud-init has finished, and passes its warnings on.
    ///
    /// - Parameter isKept: false if the machine is removed after an error.
    /// - Throws: `MachineError.failed` with the message of cloud-init, or with the end of the console.
    func waitForFirstBoot(hasUserData: Bool, isKept: Bool, log: @escaping Log) async throws {
        let script = ShellScript(PackageResources.await_cloud_init_sh).text(with: [hasUserData ? "user-data" : ""])
        let result = try await waitForLogin(running: script, isFirstBoot: true, isKept: isKept, log: log)
        let text = String(result.text.trimmingCharacters(in: .whitespacesAndNewlines).suffix(4000)).printable
        guard result.succeeded else {
            throw MachineError.failed(
                "cloud-init has failed in \"\(name)\":\n\(text)" + (isKept ? "" : "\n\(MachineError.keepingAdvice)"))
        }
        for line in text.split(separator: "\n") { log(LogLine.warning("cloud-init: \(line)")) }
    }

    /// Waits until a machine that has booted before accepts logins.
    func waitForLogin(log: @escaping Log) async throws {
        _ = try await waitForLogin(running: ":", isFirstBoot: false, isKept: true, log: log)
    }

    private static let (failedStatus, unfinishedStatus): (Int32, Int32) = (65, 75)

    /// Repeats a script until it ends with status 0 or ``failedStatus``.
    private func waitForLogin(running script: String, isFirstBoot: Bool, isKept: Bool, log: @escaping Log) async throws
        -> CommandResult
    {
        var client = ssh
        client.attempts = 1
        let (domain, start) = (try await requireDomain(), SuspendingClock.now)
        var (watch, state) = (BootWatch(isFirstBoot: isFirstBoot), "nothing answers")
        var nextLook = start
        let reports = Task {
            while true {
                try await Task.sleep(for: .seconds(30))
                log("Still booting after \((SuspendingClock.now - start).components.seconds) s...")
            }
        }
        defer { reports.cancel() }
        func failure(_ text: String) async -> MachineError {
            .failed(await explain("\"\(name)\" \(text) (last: \(state.printableLine)).", machine: isKept ? name : nil))
        }
        while SuspendingClock.now < start + timeout {
            guard try await blocking({ try domain.isActive }) else { throw await failure("has stopped while it was booting") }
            // cloud-init replaces the host keys, and the user data may do so again.
            if isFirstBoot { try? FileManager.default.removeItem(at: client.knownHosts) }
            do {
                let result = try await SSHShell(client: client).run(script, timeout: start + timeout - .now)
                if result.succeeded || result.status == Self.failedStatus { return result }
                if result.status == Self.unfinishedStatus { watch.noteLogin() }
                state =
                    result.status == Self.unfinishedStatus ? "cloud-init is still at work" : String(result.errorText.suffix(300))
            } catch let error as SSHFailure { state = error.reason } catch CommandError.timedOut {
                if isFirstBoot { state = "a login hangs, or cloud-init is still at work" }
            }
            if SuspendingClock.now >= nextLook {
                nextLook = .now + .seconds(3)
                if let reason = watch.failure(seeing: await host.consoleTail(of: domainName, lines: 200) ?? "") {
                    throw await failure(reason)
                }
            }
            try await Task.sleep(for: .seconds(1))
        }
        throw await failure("has not finished its boot within \(timeout.components.seconds) s")
    }

    /// Has the seconds for which checkpoints have stopped the clock since it was set.
    private var lagFile: URL { store.folder(of: name).appending(path: "clock-lag") }

    /// Returns true if a cloud image's clock is less than a second late after a pause. The login that sets it takes longer than a checkpoint.
    func toleratesLag(adding pause: Duration) -> Bool {
        guard configuration.system != nil else { return false }
        let earlier = (try? String(contentsOf: lagFile, encoding: .utf8)).flatMap(Double.init) ?? 0
        let lag = earlier + pause / .seconds(1)
        return lag < 1 && (try? Data("\(lag)".utf8).writePrivately(to: lagFile)) != nil
    }

    /// Gives a resumed machine new random numbers and the time. One that refuses logins runs on without them.
    func refreshSystem(log: Log) async throws {
        var (client, random) = (ssh, SystemRandomNumberGenerator())
        client.attempts = 2
        // The next command needs no login then.
        client.sharesConnection = true
        try? FileManager.default.removeItem(at: lagFile)
        let script = ShellScript(PackageResources.refresh_system_sh).text(with: [RandomSeed.make(using: &random)])
        do { try await SSHShell(client: client).check(script, doing: "setting the clock") } catch {
            try Task.checkCancellation()
            log(LogLine.warning("\"\(name)\" continues with the time and the random numbers that it had: \(error)"))
        }
    }
}
