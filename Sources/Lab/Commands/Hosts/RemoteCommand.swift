import ArgumentParser
import Foundation
import LabCore
import LabFile
import LabHosts
import MachineHost
import Processes
import SwarmlabVersion

/// Runs a command of `lab` on another computer.
struct RemoteCommand {
    private let options: LabOptions
    private let use: RemoteUse
    let words: [String]
    let connection: HostConnection
    private let lab: RemoteLab

    /// Connects to the host.
    init(_ verb: any LabVerb, _ words: [String], on host: RemoteHost) async throws {
        let environment = CommandContext.current.environment
        (options, use, self.words) = (verb.options, verb.remote, words)
        connection = HostConnection(host, environment: environment)
        lab = try await RemoteLab(
            connection, folder: URL(filePath: FileManager.default.currentDirectoryPath, directoryHint: .isDirectory),
            environment: environment
        ) { Terminal.write("\($0)\n", to: .errors) }
    }

    /// - Returns: the exit status of `lab` there.
    func run() async throws -> Int32 {
        try checkVersion()
        if use.placement.createsLab || use.placement == .borrowing {
            try await connection.shareRegistrySettings(
                of: options.store.folder.deletingLastPathComponent(), environment: CommandContext.current.environment)
        }
        switch use.relay {
        case .environment where OutputOptions.wantsJSON(words):
            return try await RemoteEnvironment(connection, options).print(json: try await output())
        case .environment: return try await RemoteEnvironment(connection, options).print(try await output())
        case .sshConfiguration:
            Terminal.print(try await RemoteEnvironment(connection, options).sshConfiguration(try await output()))
            return 0
        case .ports:
            try await RemotePorts(connection).run { try await stream(words + ["--print"], $0) }
            return 0
        case .images(let images): return try await send(images)
        case .page(let opensBrowser): return try await page(opensBrowser: opensBrowser)
        case .output, .shell: break
        }
        if isatty(STDIN_FILENO) == 1, Terminal.isOutputTerminal { return try await runInTerminal() }
        let write = CommandContext.current.write
        return try await stream(words) { write($0 == .standardOutput ? .output : .errors, $1) }
    }

    private func checkVersion() throws {
        guard let version = lab.version else {
            throw LabError("\(connection.host) has no Swarmlab; install it with: lab host add \(connection.host)")
        }
        guard version != Swarmlab.version else { return }
        Terminal.write(
            "\(connection.host) has Swarmlab \(version.printableLine), this computer \(Swarmlab.version); "
                + "lab host add \(connection.host) updates it\n", to: .errors)
    }

    private func prepare(_ words: [String], alsoReading archives: [String] = []) async throws -> RemoteLab.Call {
        let reads = ([use.lab] + use.reads).compactMap(\.self) + archives + options.sending.send
        let needed = NeededFiles(of: use, options: options, on: connection.host)
        return try await lab.prepare(
            words, reads: reads, needed: needed.all, contexts: needed.contexts, writes: use.writes.compactMap(\.self),
            variables: needed.variables.values)
    }

    private func runInTerminal() async throws -> Int32 {
        let call = try await prepare(words)
        // The terminal there handles Ctrl-C.
        let status = try await connection.command(call.script, options: ["-tt"]).runAttached()
        try await lab.finish(call)
        return try explained(status)
    }

    /// Runs the command without a terminal.
    ///
    /// - Parameter output: receives the output as it arrives.
    func stream(
        _ words: [String], alsoReading archives: [String] = [],
        _ output: @escaping @Sendable (Processes.OutputStream, Data) -> Void
    ) async throws -> Int32 {
        CommandContext.current.catchInterruptions()
        let call = try await prepare(words, alsoReading: archives)
        let (lab, connection) = (lab, connection)
        // Its own task, because an interrupted command first cleans up.
        let task = Task {
            var command = connection.command(call.script)
            command.keepsOutput = false
            return try await command.run(output: output).status
        }
        let status = try await withTaskCancellationHandler {
            try await task.value
        } onCancel: {
            Task { await lab.interrupt(call) }
        }
        try await lab.finish(call)
        return try explained(status)
    }

    /// 255 is the status of `ssh` itself.
    private func explained(_ status: Int32) throws -> Int32 {
        guard status == 255, use.relay != .shell else { return status }
        throw LabError("the connection to \(connection.host) was lost; the lab is still there: lab --host \(connection.host) ls")
    }

    /// Returns the standard output of the command; errors appear here.
    private func output() async throws -> String {
        let call = try await prepare(words)
        let result = try await connection.command(call.script).run()
        Terminal.write(result.errorText, to: .errors)
        guard result.succeeded else {
            if OutputOptions.wantsJSON(words) { Terminal.write(result.text, to: .output) }
            throw ExitCode(try explained(result.status))
        }
        return result.text
    }

    // MARK: Pages and images

    /// Opens the page here. Ports that services publish answer here, too.
    private func page(opensBrowser: Bool) async throws -> Int32 {
        let page = RemotePage(connection, opensBrowser: opensBrowser)
        let own = words + (opensBrowser ? ["--no-browser"] : [])
        return try await withThrowingTaskGroup(of: Int32?.self) { group in
            group.addTask { try await page.run { try await stream(own, $0) } }
            group.addTask {
                guard let lab = await page.lab() else { return nil }
                let instance = options.chosenInstance.map { ["--instance", $0] } ?? []
                try? await RemotePorts(connection).run { try await stream(["forward", "--print"] + instance + [lab], $0) }
                return nil
            }
            defer { group.cancelAll() }
            while let status = try await group.next() { if let status { return status } }
            return 0
        }
    }

    /// Loads images of this computer's Docker there.
    private func send(_ images: [String]) async throws -> Int32 {
        let archives = URL.largeTemporaryDirectory.appending(path: "lab-images-\(UUID().uuidString)")
        try FileManager.default.createDirectory(at: archives, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(at: archives) }
        var words = self.words
        for (number, image) in images.enumerated() where !URL(filePath: image).isFile {
            let archive = archives.appending(path: "\(number).tar").path
            guard let docker = ["docker", "podman"].first(where: { Processes.Command.path(of: $0) != nil }) else {
                throw LabError("\(image) is no file, and this computer has neither Docker nor Podman")
            }
            try await LocalImage.save(image, from: docker, to: archive)
            if let index = words.lastIndex(of: image) { words[index] = archive }
        }
        let write = CommandContext.current.write
        return try await stream(words, alsoReading: words.filter { $0.hasPrefix(archives.path) }) {
            write($0 == .standardOutput ? .output : .errors, $1)
        }
    }
}
