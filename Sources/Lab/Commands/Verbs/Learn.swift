import ArgumentParser
import Foundation
import LabCore
import LabFile
import LabPage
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

    @Flag(help: "Show the lesson in a browser instead of this terminal. Without a lesson, show the whole course.")
    var page = false

    @Flag(help: "Start with a broken swarm, whose problem you diagnose and repair.")
    var broken = false

    @Flag(help: "Let a lesson that does not come with Swarmlab use this computer without asking.")
    var trust = false

    /// Shows the lesson in this terminal. `lab learn` starts itself with this option, inside of tmux.
    @Flag(help: .private)
    var insideTmux = false

    @Argument(help: "Name of a lesson, or a lab file with texts.", completion: .file(extensions: ["yaml", "yml"]))
    var lab: String?

    private var lesson: String? { lab ?? (broken ? "broken" : nil) }

    var remote: RemoteUse {
        .init(
            lab: lesson, placement: lesson == nil ? page ? .here : .existing : .creating, reads: browser.files, writes: [],
            relay: page ? browser.relay : .output)
    }

    func validate() throws {
        guard lesson != nil || !page || browser.isLocal && options.host == nil else {
            throw ValidationError(
                "The page of the whole course is for this computer: name a lesson, or leave --listen and --host out")
        }
    }

    func run() async throws {
        guard let lesson else {
            let course = Course(store: options.machineStore)
            guard !course.lessons().isEmpty else {
                throw LabError("there are no lessons beside this program; name a lab file with texts")
            }
            guard page else { return Terminal.print(LessonList(course, language: chosenLanguage).text) }
            CommandContext.current.catchInterruptions()
            return try await browser.serve(
                nil, in: options.store, language: chosenLanguage, hasLesson: true, school: school(course))
        }
        let found = try options.find(lesson, for: .learning)
        guard found.topology.isLesson else {
            throw LabError(
                "lab \"\(found.topology.name)\" has no exercises: add \"text\" to its steps, or run it with lab run \(lesson). "
                    + "lab learn lists the lessons")
        }
        guard !broken || found.topology.puzzles > 0 else {
            throw LabError("lab \"\(found.topology.name)\" has no step with \"break\": leave --broken out, or the lab")
        }
        guard page || (isatty(STDIN_FILENO) == 1 && Terminal.isOutputTerminal) else {
            // `lab run` does not ask before it runs a lesson's commands on the host.
            let alternative = found.isShipped ? "; lab run \(lesson) does all exercises by itself" : ""
            throw LabError("a lesson needs a terminal, or --page\(alternative)")
        }
        guard !insideTmux else { return try await show(lesson) }
        try askForTrust(in: found)
        try await open(lesson, found)
    }

    private func askForTrust(in found: LabLocator.Found) throws {
        let lesson = LessonTrust(found, store: options.ownStore)
        guard lesson.isNeeded else { return }
        if !trust {
            Terminal.print("\(found.file.shownPath) does not come with Swarmlab, and uses this computer with your rights:")
            for line in lesson.effects { Terminal.print("  \(line.replacing("\n", with: "\n      "))") }
            let answer = CommandContext.current.ask("Do you trust this lesson? [y/N] ")
            guard ["y", "yes"].contains(answer?.trimmingCharacters(in: .whitespaces).lowercased()) else {
                throw LabError("the lesson has not started; if you trust its author, repeat the command with --trust")
            }
        }
        try lesson.remember()
    }

    private var chosenLanguage: String { language ?? LocalizedText.language(of: ProcessInfo.processInfo.environment) }

    /// Brings the lab up, and opens the lesson's terminal or page.
    private func open(_ lesson: String, _ found: LabLocator.Found) async throws {
        let course = Course(store: options.machineStore)
        let progress = ProgressPrinter(file: found.file.shownPath)
        defer { progress.finish() }
        let workspace = try await bringUp(lesson, of: course, seed: up.seed) { progress($0) }
        progress.finish()
        if page {
            return try await browser.serve(
                workspace, in: options.store, language: chosenLanguage, hasLesson: true, school: school(course))
        }
        let shells = MachineShells(store: workspace.store)
        let command =
            [MachineShells.program, "learn", "--inside-tmux", "--language", chosenLanguage] + shells.options + [found.file.path]
        try await LessonWindows(lab: workspace.name, folder: workspace.store.folder, language: chosenLanguage).run(
            lesson: command, shells: shells.all(of: workspace.topology, language: chosenLanguage),
            environment: workspace.environment)
        if Self.isFinished(workspace.topology, in: workspace.store) {
            try course.finish(workspace.name)
            if let next = course.lesson(after: workspace.name) { Terminal.print("The next lesson: lab learn \(next.name)") }
            if workspace.topology.puzzles > 0 { Terminal.print("Another puzzle: lab learn \(lesson)") }
        } else {
            Terminal.print("Continue the lesson with: lab learn \(lesson)")
        }
        Terminal.print("Its machines remain. Remove them with: \(workspace.command("down"))")
    }

    private static func isFinished(_ lesson: Topology, in store: LabStore) -> Bool {
        !lesson.steps.dropFirst(store.progress(of: lesson.name)?.position.step ?? 0).contains { $0.exercise != nil }
    }

    /// The options for a lesson, which gets an instance if the names of its machines are taken.
    private func options(for lesson: Topology, of course: Course, isContested: Bool = false) -> LabOptions {
        var options = options
        options.instance = course.instance(for: lesson, isContested: isContested) ?? options.instance
        return options
    }

    private func bringUp(_ lesson: String, of course: Course, seed: Int?, events: @escaping LabEvents) async throws -> Workspace {
        let found = try options.find(lesson, for: .learning)
        let topology = found.topology
        let names = options.store.lockNames()
        defer { names?.release() }
        let options = options(for: topology, of: course, isContested: names == nil)
        _ = try options.target(lesson, for: .learning)
        let isLight = try await isLight(found, options, note: { events(.note($0)) })
        let state = try options.store.load(topology.name)
        var seed = seed ?? (state?.settings.seed == nil ? Int.random(in: 1...9999) : nil)
        if let last = state?.settings.seed, topology.puzzles > 0, seed != last,
            Self.isFinished(topology.drawn(by: last), in: options.store)
        {
            events(.note("The last puzzle is solved, so its machines make room for the next"))
            try await remove(topology.name, options)
            seed = seed ?? last &+ 1
        }
        var flags = try up.flags()
        flags.isLight = isLight || state?.settings.isLight == true
        flags.seed = seed
        let workspace = try await options.workspace(lesson, for: .learning, flags: flags, events: events)
        let lock = try await workspace.waitForLock()
        defer { lock.release() }
        // A lesson that has begun may have broken its swarm on purpose, and `lab up` would repair it.
        if try await workspace.isLessonInProgress() {
            try await NetworkClosure(workspace).apply()
            if let changes = try await MachineChanges(workspace).description() { events(.note(changes)) }
        } else {
            var settings = up.lab
            settings.acceptsOutdatedMachines = true
            try await LabBuilder(workspace, options: settings).reach(.start)
        }
        if let seed = workspace.topology.seed { events(.note("The seed is \(seed): --seed \(seed) gives the same swarm again")) }
        return workspace
    }

    private func remove(_ name: String, _ options: LabOptions) async throws {
        let lock = try await LabLock.waiting(limit: .seconds(1800), for: { try options.store.lock(name) })
        defer { lock.release() }
        _ = try await LabDown(name, fleet: await options.fleet(), store: options.store).run()
    }

    private func school(_ course: Course) -> LabPage.School {
        LabPage.School(course) { lesson, events in
            browser.session(of: try await bringUp(lesson, of: course, seed: nil, events: events))
        } remove: { lesson in
            let chosen = options(for: try options.find(lesson, for: .learning).topology, of: course)
            try await remove(chosen.target(lesson, for: .learning).topology.name, chosen)
            chosen.removeUnusedInstance()
        }
    }

    /// Emulated machines would keep a learner waiting. But on light ones, a lesson's author and visitors could become root here.
    private func isLight(_ found: LabLocator.Found, _ options: LabOptions, note: (String) -> Void) async throws -> Bool {
        var topology = found.topology
        let state = try options.store.load(topology.name)
        let isWanted = LightMachines.areWanted(in: ProcessInfo.processInfo.environment)
        guard up.light || found.isShipped && browser.isLocal else {
            let people = browser.isLocal ? "the lesson's author" : "visitors"
            // A learner who continues alone has chosen the machines before.
            topology.isLight = state?.settings.isLight == true && !browser.isLocal
            try LightMachineGuard.check(topology, for: people)
            if state == nil, isWanted != false, try await options.fleet().host.shouldBeLight() || isWanted == true {
                note(
                    "The lesson gets virtual machines. Light ones are faster, but \(people) can become root of this computer there: only --light chooses them"
                )
            }
            return false
        }
        guard !up.isLight, isWanted == nil, state == nil, !topology.needsVirtualMachines else { return up.isLight }
        guard try await options.fleet().host.shouldBeLight() else { return false }
        note(
            "This computer would have to emulate virtual machines, so the lesson uses containers (MACHINE_LIGHT=0 prevents that)")
        return true
    }

    private func show(_ lesson: String) async throws {
        let workspace = try await options.workspace(lesson, for: .learning)
        var windows = LessonWindows(lab: workspace.name, folder: options.store.folder, language: chosenLanguage)
        let shells = MachineShells(store: options.store).all(of: workspace.topology, language: chosenLanguage)
        windows.shells = Dictionary(shells) { $1 }
        var screen = LessonScreen(workspace, language: chosenLanguage, windows: windows)
        try await screen.run()
        await windows.close()
    }
}
