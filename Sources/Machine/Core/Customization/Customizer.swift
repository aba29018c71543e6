import Foundation
import MachineModel
import Processes

/// Installs software in a running machine, through SSH.
struct Customizer: Sendable {
    let machine: Machine
    let log: Log

    /// An emulated machine needs minutes for a large package.
    private static let timeout = Duration.seconds(3600)

    private var shell: SSHShell { SSHShell(client: machine.ssh) }
    private var isGuestImage: Bool { machine.configuration.driver.system == nil }

    /// Changes to another engine, and returns its version.
    ///
    /// - Parameters:
    ///   - archive: of ``EngineCache``; nil for the engine of the guest image.
    ///   - isNew: true deletes the images and containers of the former engine.
    /// - Throws: `MachineError.failed` with the engine's reason if it does not start. The former one runs then.
    @discardableResult
    func installEngine(_ archive: URL?, isNew: Bool = false) async throws -> String {
        // A new name leaves the folder of the running engine alone.
        let name = archive == nil ? "debian" : UUID().uuidString.lowercased()
        if let archive {
            try await shell.extract(
                try Data(contentsOf: archive, options: .mappedIfSafe), into: "/usr/local/lib/docker-engine/\(name)",
                options: ["--strip-components=1"])
        }
        let script = ShellScript(PackageResources.switch_engine_sh).text(with: [name] + (isNew ? ["new"] : []))
        let version = try await shell.check(
            script, doing: "starting the new engine of \"\(machine.name)\"", timeout: Self.timeout)
        return String(version.trimmingCharacters(in: .whitespacesAndNewlines).prefix(80)).printable
    }

    /// Installs Docker in a cloud image, unless it has an engine.
    func installEngine(withScriptAt url: String) async throws {
        log("Installing Docker with \(url)...")
        try await run(
            ShellScript(PackageResources.install_engine_sh).text, [url, machine.configuration.driver.sshUser],
            doing: "installing Docker")
    }

    /// Lets this computer and other nodes through the firewall of a cloud image.
    func openPorts() async throws {
        try await shell.check(
            ShellScript(PackageResources.open_ports_sh).text, doing: "opening the ports of Docker", timeout: Self.timeout)
    }

    /// Installs the programs that shared folders need in a cloud image.
    func installSSHFS() async throws {
        log("Installing sshfs and socat, for the shared folders...")
        try await run(
            ShellScript([PackageResources.install_packages_sh, PackageResources.install_sshfs_sh]).text,
            doing: "installing sshfs and socat")
    }

    /// Copies the files. They come before any software, because they may configure apt.
    ///
    /// - Parameter restartsEngine: true lets the engine read its settings among them.
    func copyFiles(of customization: Customization, restartsEngine: Bool) async throws {
        for pair in customization.files {
            log("Copying \(pair.host) to \(pair.guest)...")
            try await copy(pair)
        }
        if isGuestImage, restartsEngine, customization.files.contains(where: Self.configuresEngine) {
            log("Restarting the engine with these files...")
            try await run(
                ShellScript(PackageResources.restart_engine_sh).text, doing: "starting the engine with the provisioned files")
        }
    }

    func installPackages(of customization: Customization) async throws {
        if !customization.packages.isEmpty {
            log("Installing \(customization.packages.joined(separator: ", "))...")
            try await run(
                ShellScript(PackageResources.install_packages_sh).text, customization.packages, doing: "installing the packages")
        }
        if customization.isFileServer {
            log("Installing the file server...")
            try await run(ShellScript(PackageResources.serve_files_sh).text, doing: "installing the file server")
        }
    }

    /// Gives a machine that has started from a layer what the layer cannot hold. Its shared folders must be mounted.
    func complete(_ request: CreateRequest) async throws {
        for pair in request.customization.files {
            guard let folder = request.folders.first(where: { pair.isInside($0.guest) }) else { continue }
            let text = "the shared folder at \(folder.guest) hides the copy of \(pair.host). Put that file into \(folder.host)."
            log(LogLine.warning(text))
        }
        // A start empties these folders.
        for pair in request.customization.files where pair.isInside("/tmp") || pair.isInside("/run") { try await copy(pair) }
        if isGuestImage, !request.sharedCustomization.isEmpty, let gateway = try await machine.driver.gateway() {
            try await shell.check(ProvisioningScript.program([ProvisioningScript.putResolver(gateway)]), doing: "provisioning")
        }
        guard !request.defersScripts, !request.ownScripts.isEmpty else { return }
        try await SharedFolders(machine).whileServing { try await run(request.ownScripts) }
    }

    /// Warns if a script has written to a place that a shared folder will hide. That may be intended, as with a web server's default page.
    func warnOfFilesHidden(by folders: [PathPair]) async throws {
        guard !folders.isEmpty else { return }
        let script = """
            since=/run/swarmlab/installed; [ -e $since ] || since=/etc/machine-id
            for folder; do find "$folder" ! -type d -newer $since -print -quit; done 2>/dev/null; :
            """
        let found = try await shell.check(
            ShellWord.quote(all: ["sh", "-c", script, "sh"] + folders.map(\.guest)), doing: "provisioning")
        guard let file = found.split(separator: "\n").first else { return }
        log(LogLine.warning("provisioning has written \(String(file.prefix(200)).printable), which a shared folder hides."))
    }

    private static func configuresEngine(_ pair: PathPair) -> Bool {
        let settings = [
            DaemonFile.path, "/etc/docker/profile", "/etc/default/docker", "/etc/systemd/system/docker.service.d",
            "/var/lib/boot2docker",
        ]
        return settings.contains { pair.isInside($0) || "\($0)/".hasPrefix("\(pair.guest)/") }
    }

    /// - Parameter addsVagrantUser: true adds that user even if none of these scripts names it.
    func run(_ scripts: [UserScript], addsVagrantUser: Bool = false) async throws {
        if addsVagrantUser || scripts.contains(where: \.needsVagrantUser) {
            let script = ShellScript(PackageResources.add_vagrant_user_sh).text
            try await run(script, [machine.configuration.driver.sshUser], doing: "adding the user vagrant")
        }
        for script in scripts {
            log("Running \(script.title)...")
            let text = script.text.replacing("\r\n", with: "\n")
            do {
                try await run(text, words: script.arguments, doing: "the provisioning script \"\(script.title)\"")
            } catch MachineError.failed(let reason) where !text.hasPrefix("#!") && script.lines.count > 1 {
                throw MachineError.failed(
                    "\(reason)\nA script stops at its first failure. To let it go on, as in Vagrant, begin it with #!/bin/bash.")
            }
        }
    }

    /// Removes the machine's identity, and starts its shutdown.
    ///
    /// - Parameter hasEngine: false if machines of the layer have no engine that this program manages.
    /// - Returns: the settings in `daemon.json` that are not the machine's own.
    func seal(hasEngine: Bool) async throws -> String {
        let provisioner = Provisioner(machine: machine, log: log)
        let settings = try DaemonFile(await provisioner.readSettings().daemon).replacing(provisioner.formerLists, with: [:])
        let key = try String(contentsOf: machine.folder.appending(path: "id_rsa.pub"), encoding: .utf8)
        let arguments = [
            machine.configuration.driver.sshUser, key.trimmingCharacters(in: .whitespacesAndNewlines),
            machine.configuration.driver.ipAddress, Data(settings.utf8).base64EncodedString(),
        ]
        let script =
            isGuestImage
            ? ShellScript(PackageResources.seal_layer_sh).text(with: arguments + [try await machine.driver.gateway() ?? ""])
            : ShellScript(PackageResources.seal_system_sh).text(with: arguments + [hasEngine ? "engine" : ""])
        try await shell.check(script, doing: "provisioning", timeout: Self.timeout)
        return settings
    }

    private func copy(_ pair: PathPair) async throws {
        let script = ShellScript(PackageResources.place_file_sh).text
        let owner = pair.isInside(PathPair.home) ? machine.configuration.driver.sshUser : "root"
        guard !pair.isFolder else {
            let packed = try await Command("tar", ["-c", "-C", pair.host, "."]).run()
            guard packed.succeeded else { throw MachineError.failed("cannot read \(pair.host): \(packed.errorText)") }
            try await shell.extract(packed.standardOutput, into: pair.guest, options: ["--no-overwrite-dir"])
            if owner != "root" { try await run(script, [owner, pair.guest], doing: "copying \(pair.host)") }
            return
        }
        let (staged, name) = ("/var/tmp/provisioned", URL(filePath: pair.host).lastPathComponent)
        let mode = try FileManager.default.attributesOfItem(atPath: pair.host)[.posixPermissions] as? Int ?? 0o644
        try await shell.write(try Data(contentsOf: URL(filePath: pair.host)), to: staged)
        try await run(script, [owner, pair.guest, staged, name, String(mode & 0o755, radix: 8)], doing: "copying \(pair.host)")
    }

    private func run(_ script: String, _ arguments: [String] = [], doing what: String) async throws {
        try await run(script, words: ShellWord.quote(all: arguments), doing: what)
    }

    /// - Parameter words: the arguments, which the machine's shell expands.
    private func run(_ script: String, words: String, doing what: String) async throws {
        let call = """
            set -- \(ShellWord.quote(Data(script.utf8).base64EncodedString())) \(words)
            \(ShellScript(PackageResources.run_provisioning_sh).text)

            """
        try await shell.check(call, doing: what, timeout: Self.timeout)
    }
}

extension Machine {
    /// Changes the engine of a running machine. Its images, containers and swarm remain.
    ///
    /// - Returns: the version of the new engine.
    /// - Throws: `MachineError.failed` if that engine cannot be had or does not start. The former one runs then.
    @discardableResult
    public func changeEngine(to source: EngineSource, log: @escaping Log) async throws -> String {
        guard driver.managesLogin, configuration.driver.system == nil else {
            let kind = driver.managesLogin ? "runs a cloud image" : "is an existing host"
            throw MachineError.failed("\"\(name)\" \(kind), whose engine comes from its own packages: install the version there")
        }
        try await requireRunning()
        let archive = try await EngineCache(store: store).archive(for: source, log: log)
        // Newer engines need more entries than a stored machine may have.
        try await Provisioner(machine: self, log: { _ in }).updateEngineLists()
        log("Installing Docker \(source)...")
        let version = try await Customizer(machine: self, log: log).installEngine(archive)
        try await Provisioner(machine: self, log: log).waitForEngine()
        log("\"\(name)\" runs Docker \(version).")
        return version
    }
}
