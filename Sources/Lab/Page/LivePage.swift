import DockerAPI
import Foundation
import LabCore
import LabFile
import MachineHost
import Processes

/// Everything that browsers see of one lab, and the way to its machines.
actor LivePage {
    struct Options: Sendable {
        var language = "en"
        /// Guides through the exercises of the lab.
        var hasLesson = false
        /// Leaves the machines alone while no browser shows them, because many labs share this computer.
        var pausesWithoutClients = false
        var maxCheckpoints = Int.max
        /// Opens the lab's published ports in browsers.
        var proxy: ServiceProxy?
        var beginUndo: LessonGuide.BeginUndo = { {} }
        var hasResult: LessonGuide.HasResult = { _ in false }
        /// Receives each new state of the lesson.
        var followLesson: @Sendable (LessonView) async -> Void = { _ in }
    }

    nonisolated let state: PageState
    nonisolated let editor: PageEditor
    private let lab: Workspace
    private let options: Options
    private let shells: [PageShell]
    private let terminals: [String: PageTerminal]
    private let ports: PortMonitor
    private var control: PageControl?
    private var guide: LessonGuide?
    /// The addresses of the machines that run.
    private var running: [String: String] = [:]
    private var off: [String] = []
    private var language: String
    private var lesson = LessonView()

    /// - Parameter state: receives the content of the page.
    init(_ lab: Workspace, shells: [PageShell], options: Options, state: PageState = PageState()) {
        self.lab = lab
        let shells = shells + shells.compactMap(\.second)
        self.shells = shells
        editor = PageEditor(lab: lab)
        ports = PortMonitor(lab, publishingTo: state)
        self.options = options
        self.state = state
        language = options.language
        terminals = Dictionary(shells.map { ($0.name, PageTerminal($0)) }) { first, _ in first }
    }

    /// Keeps the page current until the lab is taken down. May run again when there is a new one.
    func run() async throws {
        defer { (control, guide, lesson) = (nil, nil, LessonView()) }
        let key = await options.proxy?.add { [weak self] in await self?.destination(machine: $0, port: $1) }
        var failure: (any Error)?
        do { try await keepCurrent(serviceKey: key) } catch { failure = error }
        for terminal in terminals.values { await terminal.end() }
        if let key { await options.proxy?.remove(key) }
        if let failure { throw failure }
    }

    private func destination(machine: String, port: Int) async -> ServiceProxy.Destination? {
        guard let address = running[machine] else { return nil }
        return ServiceProxy.Destination(address: address, speaksTLS: await ports.speaksTLS(at: port))
    }

    private func keepCurrent(serviceKey: String?) async throws {
        let control = PageControl(lab, maxCheckpoints: options.maxCheckpoints) { [state] in await state.set("control", $0) }
        self.control = control
        await publishLab()
        // A lesson starts the shell on this computer itself, with its own start-up file.
        let later = options.hasLesson && lab.workstation == nil ? PageShell.host : nil
        for terminal in terminals.values where terminal.name != later { await terminal.begin() }
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { try await self.options.pausesWithoutClients ? self.watchForClients() : self.watch() }
            group.addTask { try await self.ports.run() }
            group.addTask {
                // Ends with the lab.
                while try self.lab.store.load(self.lab.name) != nil {
                    await control.refresh()
                    await self.refresh(serviceKey: serviceKey)
                    try await Time.sleep(for: .seconds(2))
                }
            }
            if options.hasLesson { group.addTask { try await self.guide() } }
            defer { group.cancelAll() }
            try await group.next()
        }
    }

    private func refresh(serviceKey: String?) async {
        if let serviceKey, let port = await options.proxy?.port {
            await state.set("proxy", ["port": "\(port)", "key": serviceKey])
        }
        // A machine has started, or exists at last.
        for (name, terminal) in terminals where running[String(name.prefix { $0 != "/" })] != nil { await terminal.revive() }
    }

    /// Replaces the shells of a machine that has started again. After a power failure, they would swallow the next command.
    private func reconnect(to machine: String) async {
        for name in [machine, PageShell.secondName(of: machine)] { await terminals[name]?.reconnect() }
    }

    private nonisolated func watch() async throws { try await LabWatch(lab).run { await self.show($0) } }

    /// Watches the lab while a browser shows it, and a little longer, because pages are reloaded.
    private func watchForClients() async throws {
        var watching: Task<Void, any Error>?
        defer { watching?.cancel() }
        var end = Instant.now
        while true {
            if await state.hasClients {
                end = .now + .seconds(10)
                if watching == nil {
                    watching = Task { try await watch() }
                    await guide?.setPaused(false)
                }
            } else if watching != nil, Instant.now > end {
                watching?.cancel()
                watching = nil
                await guide?.setPaused(true)
            }
            try await Time.sleep(for: .milliseconds(250))
        }
    }

    // MARK: What clients need

    func resize(_ name: String, columns: Int, rows: Int) async {
        guard let size = await terminals[name]?.resize(columns: columns, rows: rows) else { return }
        // Other viewers of the same terminal need its size.
        await state.set("size/\(name)", [size.columns, size.rows])
    }

    func type(_ text: String, into name: String) async {
        guard let terminal = terminals[name] else { return }
        await terminal.type(text)
        // A trainer sees the terminal that the student uses.
        guard text.contains("\r") else { return }
        await state.set("typing", name)
        await noteAttempt()
    }

    func noteAttempt() async { await guide?.noteAttempt() }

    /// Checks the current exercise, also if no browser shows it, and reports the result.
    func checkOnceMore() async {
        if let view = try? await guide?.checkOnceMore() { await options.followLesson(view) }
    }

    func placements(ofService id: String, language: String) async -> PageEntries.Placements {
        do {
            // The browser's keys wait meanwhile.
            let reports = try await withTimeout(.seconds(10)) { [lab] in
                try await PlacementReport.all(ofService: id, in: lab, language: language)
            }
            return PageEntries.Placements(reports: reports)
        } catch {
            return PageEntries.Placements(error: "\(error)")
        }
    }

    func terminal(_ name: String) -> PageTerminal? { terminals[name] }

    func number(of terminal: String) -> Int? { shells.firstIndex { $0.name == terminal } }

    func control(_ command: PageControl.Command) {
        // The client goes on meanwhile.
        Task { await control?.perform(command) }
    }

    func setLanguage(_ language: String) async {
        guard language.count <= 10 else { return }
        self.language = language
        await guide?.use(language: language)
        await publishLab()
    }

    /// Passes a command on to the lesson.
    ///
    /// - Returns: the solution, if the learner's own terminals shall run it.
    func learn(_ command: LessonGuide.Command) async -> [PageEntries.Command] {
        // Commands on this computer often change the learner's shell.
        let isForOwnShell =
            command == .skip && lesson.place == .host && lesson.current.map { !lesson.exercises[$0].isSolved } == true
        if command == .solve || isForOwnShell, lesson.phase == .learning {
            let solution = await guide?.typedSolution().map(PageEntries.Command.init) ?? []
            if !solution.isEmpty, solution.allSatisfy({ terminals[$0.terminal] != nil }) { return solution }
        }
        await guide?.send(command)
        return []
    }

    // MARK: State

    private func publishLab() async {
        for terminal in terminals.values { await terminal.use(language: language) }
        await state.set(
            "lab",
            PageEntries.Lab(
                name: lab.name, isLight: lab.topology.isLight,
                isRestartable: lab.topology.steps.contains { $0.exercise?.isRestartable == true },
                language: language, languages: lab.topology.languages,
                terminals: shells.map(\.name).filter { !$0.contains("/") },
                secondTerminals: shells.map(\.name).filter { $0.contains("/") }))
    }

    private func show(_ live: SwarmState) async {
        var names: [String: String] = [:]
        var machines: [String: PageEntries.Machine] = [:]
        for (order, machine) in live.machines.enumerated() {
            if let node = machine.node { names[node.id] = machine.name }
            machines["machine/\(machine.name)"] = .init(machine, order: order)
        }
        var services: [String: PageEntries.Service] = [:]
        for service in live.services { services["service/\(service.id)"] = .init(service) }
        var tasks: [String: PageEntries.Task] = [:]
        for task in live.tasks { tasks["task/\(task.id)"] = .init(task, machine: task.nodeID.flatMap { names[$0] }) }
        await state.set("swarm", live.status.rawValue)
        await state.replace("machine/", with: machines)
        await state.replace("service/", with: services)
        await state.replace("task/", with: tasks)
        let wereOff = off
        running = live.machines.reduce(into: [:]) { $0[$1.name] = $1.machine?.address }
        off = live.machines.filter { $0.machine?.state == .stopped }.map(\.name)
        for machine in wereOff where running[machine] != nil { await reconnect(to: machine) }
        await ports.update(live)
    }

    // MARK: Lesson

    private func guide() async throws {
        let (views, sink) = AsyncStream<LessonView>.makeStream()
        let guide = try LessonGuide(lab, language: language, beginUndo: options.beginUndo, hasResult: options.hasResult) {
            sink.yield($0)
        }
        self.guide = guide
        if options.pausesWithoutClients, await !state.hasClients { await guide.setPaused(true) }
        await continueSession()
        let publishing = Task { for await view in views { await self.show(view) } }
        defer { publishing.cancel() }
        try await guide.run()
    }

    /// Lets the shell on this computer share its variables with the steps of the lesson.
    private func continueSession() async {
        guard lab.workstation == nil, let file = await guide?.startUpFile() else { return }
        await terminals[PageShell.host]?.restart(with: ["-c", #"exec bash --rcfile <(printf %s "$1") -i"#, "bash", file])
    }

    private func show(_ view: LessonView) async {
        let old = lesson
        lesson = view
        if view.rewinds != old.rewinds {
            // Connections to the machines as they were have ended.
            for terminal in terminals.values where terminal.name != PageShell.host || lab.workstation != nil {
                await terminal.reconnect()
            }
            await continueSession()
        }
        for machine in view.started.dropFirst(old.started.count) { await reconnect(to: machine) }
        if view.texts != old.texts {
            let texts = view.texts + view.translations.filter { $0.language != view.language }.flatMap(\.texts)
            let pictures = LessonFolder(lab.file).pictures(in: texts.joined(separator: "\n"))
            await state.replace("picture/", with: Dictionary(pictures.map { ("picture/\($0)", $1) }) { $1 })
        }
        await state.set("lesson", PageEntries.Lesson(view))
        for translation in view.translations {
            await state.set("lesson/\(translation.language)", PageEntries.Lesson(translation))
        }
        await options.followLesson(view)
    }
}
