import Foundation
import LabCore
import LabFile
import MachineHost
import Processes

/// The terminal of a lesson: tmux with a window for each machine, and the lesson above the shell of the window in use.
struct LessonWindows: Sendable {
    /// A socket of its own keeps the learner's other sessions and settings apart.
    let socket: String
    let lab: String
    /// The commands that open further shells, by machine.
    var shells: [String: [String]] = [:]
    private let phrases: Phrases

    /// The key that the lesson receives whenever the learner enters a command in a shell.
    static let commandKey: Character = "!"

    private static let session = "lesson"
    private static let host = "host"

    /// - Parameters:
    ///   - folder: of the lab's store. Other stores may have a lab of the same name.
    ///   - language: of the learner.
    init(lab: String, folder: URL, language: String) {
        self.lab = lab
        phrases = Phrases(language: language)
        let digest = folder.path.utf8.reduce(UInt32(2_166_136_261)) { ($0 ^ UInt32($1)) &* 16_777_619 }
        socket = "lab-\(lab)-\(String(digest, radix: 16))"
    }

    /// Attaches this terminal to the lesson until the learner leaves it.
    ///
    /// - Parameters:
    ///   - lesson: the command that shows the lesson.
    ///   - shells: the commands that open a shell, by machine and in the order of the windows.
    ///   - environment: for a shell on this computer.
    func run(lesson: [String], shells: [(machine: String, command: [String])], environment: LabEnvironment) async throws {
        do { _ = try await tmux("-V") } catch {
            throw LabError("a lesson needs the program tmux, which is not installed: \(PackageManager.installation(of: "tmux"))")
        }
        if try await !tmux("has-session", "-t", Self.session).succeeded {
            do { try await open(lesson, shells, environment) } catch {
                _ = try? await tmux("kill-server")
                throw error
            }
        }
        var client = Command("tmux", ["-L", socket, "attach-session", "-t", Self.session])
        // tmux refuses to run inside of itself, although this is another server.
        client.environment["TMUX"] = .some(nil)
        _ = try await client.runAttached()
    }

    private func open(
        _ lesson: [String], _ shells: [(machine: String, command: [String])], _ environment: LabEnvironment
    ) async throws {
        // The first command starts the server, whose environment all windows inherit.
        try await check(
            [
                "new-session", "-d", "-x", "\(Terminal.width)", "-y", "\(Terminal.height)", "-s", Self.session, "-n", Self.host,
                "cat",
            ],
            environment: environment.changes)
        for shell in shells {
            try await check(["new-window", "-d", "-n", shell.machine] + shell.command)
        }
        if let first = shells.first { try await check(["select-window", "-t", window(first.machine)]) }
        let pane = try await check(["split-window", "-b", "-d", "-v", "-l", "55%", "-P", "-F", "#{pane_id}"] + lesson)
            .text.trimmingCharacters(in: .whitespacesAndNewlines)
        for (name, value) in [
            ("mouse", "on"), ("history-limit", "20000"), ("status-style", "bg=colour236,fg=colour250"),
            // The tabs need the room.
            ("status-left", ""), ("window-status-format", " #W "), ("window-status-current-format", "#[reverse] #W "),
            ("status-right", "\(phrases.nextTab) "),
            // Otherwise the Enter of a pasted command escapes its binding.
            ("assume-paste-time", "0"),
        ] { try await check(["set-option", "-g", name, value]) }
        try await check(["bind-key", "-n", "F8", "next-window"])
        for (key, letter) in [
            ("F2", "h"), ("F3", "s"), ("F4", "n"), ("F5", "u"), ("F6", "w"), ("F7", "r"), ("F9", "q"), ("S-Up", "Up"),
            ("S-Down", "Down"),
        ] {
            try await check(["bind-key", "-n", key, "send-keys", "-t", pane, letter])
        }
        let inShell = "send-keys Enter ; send-keys -t \(pane) '\(Self.commandKey)'"
        try await check(["bind-key", "-n", "Enter", "if-shell", "-F", "#{==:#{pane_id},\(pane)}", "send-keys Enter", inShell])
        try await check(["set-hook", "-g", "session-window-changed", "join-pane -b -d -v -l 55% -s \(pane)"])
        // A closed terminal ends the shells. The lesson continues at the same exercise later.
        try await check(["set-hook", "-g", "client-attached", "set-option -g destroy-unattached on"])
    }

    /// Shows the shell of a machine, or of this computer.
    func show(_ place: Step.Place) async { _ = try? await tmux("select-window", "-t", window(Self.name(place))) }

    /// Sends the learner's keys to the lesson, which runs in this process's part of the terminal.
    func focusLesson() async {
        if let pane = ProcessInfo.processInfo.environment["TMUX_PANE"] { _ = try? await tmux("select-pane", "-t", pane) }
    }

    /// Sends the keys to the shell again.
    func focusShell() async { _ = try? await tmux("select-pane", "-t", "\(Self.session):.{bottom}") }

    /// Types a command into a shell, as the learner would.
    func type(_ command: TypedCommand) async {
        let name = Self.name(command.place)
        let tab = command.isSecondShell ? await secondShell(beside: name) : name
        _ = try? await tmux("select-window", "-t", window(tab))
        let shell = "\(window(tab)).{bottom}"
        if command.interrupts {
            _ = try? await tmux("send-keys", "-t", shell, "C-c")
            // The terminal discards what is typed until the program has ended.
            try? await Time.sleep(for: .milliseconds(500))
        }
        // The command goes through a buffer, so that a shell can tell pasted lines from separate commands.
        var load = Command("tmux", ["-L", socket, "load-buffer", "-b", "lesson", "-"])
        let text = command.text.unicodeScalars.filter { $0 == "\n" || $0 == "\t" || $0.properties.generalCategory != .control }
        load.input = Data(String(String.UnicodeScalarView(text)).utf8)
        guard (try? await load.run())?.succeeded == true else { return }
        _ = try? await tmux("paste-buffer", "-d", "-p", "-b", "lesson", "-t", shell)
        _ = try? await tmux("send-keys", "-t", shell, "Enter")
    }

    /// Returns the name of another tab on a machine, which it opens the first time.
    private func secondShell(beside name: String) async -> String {
        let tab = "\(name)-2"
        guard (try? await tmux("has-session", "-t", window(tab)))?.succeeded != true else { return tab }
        guard let command = shells[name], (try? await check(["new-window", "-d", "-n", tab] + command)) != nil else {
            return name
        }
        try? await Time.sleep(for: .seconds(1))
        return tab
    }

    /// Opens all connections again after the machines were replaced.
    func reconnect(_ machines: [String]) async {
        for machine in machines { _ = try? await tmux("respawn-pane", "-k", "-t", "\(window(machine)).{bottom}") }
    }

    /// Opens the shell on this computer again, with another start-up file.
    func openHostShell(_ startUpFile: String) async {
        let script = "exec bash --rcfile <(printf %s \"$1\") -i"
        _ = try? await tmux(
            "respawn-pane", "-k", "-t", "\(window(Self.host)).{bottom}", "bash", "-c", script, "bash", startUpFile)
    }

    /// Ends the lesson's terminal with all shells.
    func close() async { _ = try? await tmux("kill-server") }

    private static func name(_ place: Step.Place) -> String {
        if case .machine(let name) = place { name } else { host }
    }

    /// `=` stands for the exact name.
    private func window(_ name: String) -> String { "\(Self.session):=\(name)" }

    private func tmux(_ arguments: String...) async throws -> CommandResult { try await tmux(arguments) }

    private func tmux(_ arguments: [String], environment: [String: String?] = [:]) async throws -> CommandResult {
        // Without the learner's own settings.
        var command = Command("tmux", ["-L", socket, "-f", "/dev/null"] + arguments)
        command.environment = environment
        return try await command.run()
    }

    @discardableResult
    private func check(_ arguments: [String], environment: [String: String?] = [:]) async throws -> CommandResult {
        let result = try await tmux(arguments, environment: environment)
        guard result.succeeded else {
            throw LabError(
                "cannot open the lesson's terminal: tmux \(arguments[0]): \(result.errorText.trimmingCharacters(in: .newlines))")
        }
        return result
    }
}
