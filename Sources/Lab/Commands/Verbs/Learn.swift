import ArgumentParser
import Foundation
import LabCore
import LabFile
import MachineCore

struct Learn: LabVerb {
    static let configuration = CommandConfiguration(
        abstract: "Follow a lesson, or list the lessons.",
        discussion: """
            Creates the machines, shows what to do, opens a shell on each machine, and notices when an exercise is done. You can \
            leave at any time: the same command continues at the same exercise. lab down removes the machines.
            """)

    @OptionGroup var options: LabOptions
    @OptionGroup var up: UpOptions

    @Option(help: "Language of the texts, such as en or fr. (default: that of the terminal)")
    var language: String?

    @OptionGroup var browser: PageOptions

    @Flag(help: "Show the lesson in a browser instead of this terminal.")
    var page = false

    /// Shows the lesson in this terminal. `lab learn` starts itself with this option, inside of tmux.
    @Flag(help: .private)
    var insideTmux = false

    @Argument(help: "Name of a lesson, or a lab file with texts.", completion: .file(extensions: ["yaml", "yml"]))
    var lab: String?

    var remote: RemoteUse {
        .init(
            lab: lab, placement: lab == nil ? .existing : .creating, reads: browser.files, writes: [],
            relay: page ? browser.relay : .output)
    }

    func run() async throws {
        guard let lab else { return try list() }
        let found = try options.find(lab)
        guard found.topology.isLesson else {
            throw LabError(
                "lab \"\(found.topology.name)\" has no exercises: add \"text\" to its steps, or run it with lab run \(lab). "
                    + "lab learn lists the lessons")
        }
        guard page || (isatty(STDIN_FILENO) == 1 && Terminal.isOutputTerminal) else {
            throw LabError("a lesson needs a terminal, or --page; lab run \(lab) does all exercises by itself")
        }
        if insideTmux { try await show(lab) } else { try await open(lab, found) }
    }

    /// For people who know containers, but no swarm.
    private static let firstLesson = "tutorial-3-nodes"

    private var chosenLanguage: String { language ?? LocalizedText.language(of: ProcessInfo.processInfo.environment) }

    private func list() throws {
        let store = options.store
        let lessons = LabLocator.shipped().filter(\.isLesson)
        guard !lessons.isEmpty else { throw LabError("there are no lessons beside this program; name a lab file with texts") }
        let rows = lessons.map { lesson in
            let count = lesson.steps.count { $0.exercise != nil }
            let done = store.progress(of: lesson.name).map { progress in
                lesson.steps.prefix(progress.position.step).count { $0.exercise != nil }
            }
            return [lesson.name, done.map { "\($0)/\(count)" } ?? "\(count)", lesson.summary[chosenLanguage]]
        }
        Terminal.print(Terminal.table([["LESSON", "EXERCISES", "ABOUT"]] + rows))
        let first = lessons.first { $0.name == Self.firstLesson } ?? lessons[0]
        Terminal.print("\nBegin with: lab learn \(first.name)")
    }

    /// Brings the lab up, and opens the lesson's terminal.
    private func open(_ lab: String, _ found: LabLocator.Found) async throws {
        let progress = ProgressPrinter(file: found.file.shownPath)
        defer { progress.finish() }
        let isLight = try await isLight(found.topology, note: { progress(.note($0)) })
        let workspace = try await options.workspace(lab, orchestrator: up.orchestrator, isLight: isLight, engine: up.engine()) {
            progress($0)
        }
        let name = workspace.name
        do {
            let lock = try await workspace.waitForLock()
            defer { lock.release() }
            _ = try await LabUp(workspace, options: up.lab).run()
        }
        progress.finish()
        if page { return try await browser.serve(workspace, language: chosenLanguage, hasLesson: true) }
        let shells = MachineShells(store: options.store)
        let lesson =
            [MachineShells.program, "learn", "--inside-tmux", "--language", chosenLanguage] + shells.options + [found.file.path]
        try await LessonWindows(lab: name, folder: options.store.folder, language: chosenLanguage).run(
            lesson: lesson, shells: shells.all(of: workspace.topology), environment: workspace.shellEnvironment)
        let topology = workspace.topology
        let done = options.store.progress(of: name)?.position.step ?? 0
        if topology.steps.dropFirst(done).contains(where: { $0.exercise != nil }) {
            Terminal.print("Continue the lesson with: lab learn \(lab)")
        }
        Terminal.print("Its machines remain. Remove them with: \(workspace.command("down"))")
    }

    /// Emulated machines would keep a learner waiting.
    private func isLight(_ topology: Topology, note: (String) -> Void) async throws -> Bool {
        let isChosen = LightMachines.areWanted(in: ProcessInfo.processInfo.environment) != nil
        guard !up.isLight, !isChosen, try options.store.load(topology.name) == nil, !topology.needsVirtualMachines else {
            return up.isLight
        }
        // Visitors from other computers could become root of this one.
        guard browser.isLocal, try await options.fleet().shouldBeLight() else { return false }
        note(
            "This computer would have to emulate virtual machines, so the lesson uses containers (MACHINE_LIGHT=0 prevents that)")
        return true
    }

    private func show(_ lab: String) async throws {
        let workspace = try await options.workspace(lab)
        let windows = LessonWindows(lab: workspace.name, folder: options.store.folder, language: chosenLanguage)
        var screen = LessonScreen(workspace, language: chosenLanguage, windows: windows)
        try await screen.run()
        await windows.close()
    }
}
