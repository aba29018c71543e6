import Basics
import Foundation
import LabFile
import MachineHost

/// The record of `lab run -- COMMAND`, in `<store>/labs/NAME.run`. It lets the command call `lab` although the run holds the lab's lock.
public struct CommandRun: Codable, Sendable, Equatable {
    /// The variable that gives the command's processes the ``id``.
    static let variable = "LAB_RUN"

    var id: String
    var process = getpid()
    var session = getsid(0)
    /// The addresses of the machines, which the command's environment contains, and which a reset therefore keeps.
    var addresses: [String: String]
    var subnet: String?
    /// Nil in the record that a killed run of 9c9f9315 has left, like ``source``.
    var ownership: RunScope.Ownership?
    /// The text of the lab file whose steps have run.
    var source: String?

    public var scope: RunScope { RunScope(ownership ?? .borrowed, id: id) }

    /// Ends the processes that the command has started, except for daemons, which have sessions of their own.
    ///
    /// - Parameter grace: the time in which they may end by themselves.
    func endProcesses(after grace: Duration = .zero) async {
        for (time, signal) in [(grace, SIGTERM), (.seconds(5), SIGKILL)] {
            _ = try? await poll(timeout: time, every: .milliseconds(50)) { processes.isEmpty ? true : nil }
            let remaining = processes
            guard !remaining.isEmpty else { return }
            for process in remaining { kill(process, signal) }
        }
    }

    private var processes: [pid_t] {
        let mark = Data("\(Self.variable)=\(id)".utf8)
        let all = ((try? FileManager.default.contentsOfDirectory(atPath: "/proc")) ?? []).compactMap { pid_t($0) }
        return all.filter { process in
            process != getpid() && getsid(process) == session
                && (try? FileHandle(forReadingFrom: URL(filePath: "/proc/\(process)/environ")).readToEnd())?.range(of: mark)
                    != nil
        }
    }
}

extension LabStore {
    /// Returns the run of a lab if the program with this environment is part of its command.
    public func enclosingRun(of name: String, environment: [String: String]) -> CommandRun? {
        guard let id = environment[CommandRun.variable], let run = run(of: name), run.id == id, getsid(run.process) == run.session
        else { return nil }
        return run
    }

    /// Locks the lab against the other programs of the same command.
    ///
    /// - Throws: ``LabError`` if one of them holds the lock.
    public func lockWithinRun(_ name: String) throws -> LabLock {
        try LabLock(runFolder(name).appending(path: "lock"), lab: name)
    }

    /// Records a run. The caller holds the lab's lock.
    func begin(_ run: CommandRun, of name: String) throws {
        try OwnedFolder.commandRun(runFolder(name)).create()
        try JSONEncoder().encode(run).write(to: runFile(name), options: .atomic)
    }

    /// Ends what is left of a command, also that of a killed run, and removes the record. The caller holds the lab's lock.
    func endRun(of name: String) async {
        guard OwnedFolder.commandRun(runFolder(name)).isOwned else { return }
        _ = try? await uninterrupted {
            await run(of: name)?.endProcesses()
            try? FileManager.default.removeItem(at: runFile(name))
            // A daemon of the command may still be resetting the lab.
            let lock = try? await LabLock.waiting(limit: .seconds(120), for: { try lockWithinRun(name) })
            defer { lock?.release() }
            // The command may have rewound the lab to a state that no test had touched.
            try? record(.drifted(.tests), for: name)
            try OwnedFolder.commandRun(runFolder(name)).remove()
        }
    }

    func runFolder(_ name: String) -> URL { folder.appending(path: "\(name).run") }

    private func runFile(_ name: String) -> URL { runFolder(name).appending(path: "run.json") }

    private func run(of name: String) -> CommandRun? {
        try? JSONDecoder().decode(CommandRun.self, from: Data(contentsOf: runFile(name)))
    }
}
