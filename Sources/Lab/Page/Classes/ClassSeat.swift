import Foundation
import LabClasses
import LabCore
import MachineHost

/// One student of a class: the lab, the page, and everybody who looks at it.
actor ClassSeat {
    enum Role: String, Sendable { case student, trainer }

    /// The permission of a trainer to type.
    struct Guest: Encodable, Sendable, Equatable {
        var id: UUID
        var isAllowed = false
    }

    /// The content of the page beside the lab.
    private struct Entry: Encodable {
        var number: Int
        var name: String
        var phase: ClassStatus.Seat.Phase
        var detail: String
        /// False while there are no machines to show.
        var isUp: Bool
        /// The number of labs that come first.
        var ahead: Int?
        var isOnline: Bool
        var isWatched: Bool
        /// True while the lab returns to its beginning because the trainer wants it.
        var isReset: Bool
        var needsHelp: Bool
        var guest: Guest?
        var language: String
        /// The addresses of the other hosts, in case that this one fails.
        var hosts: [String]
        /// The number of the exam's current section, starting at 1, and that of all.
        var section, sections: Int?
        var exam: ExamEntry?
    }

    /// The record that the trainer has, too.
    private struct ExamEntry: Encodable {
        var marks: [[ExamRecord.Mark]]
        var allowsHelp: Bool
    }

    nonisolated let state = PageState()
    private(set) var student: ClassRoster.Student
    private(set) var status: ClassStatus.Seat
    private let queue: ClassQueue
    private let proxy: ServiceProxy?
    private let open: @Sendable (_ section: Int) async throws -> Workspace
    /// The language of the class, and the one that the student has chosen.
    private let language: String
    private var ownLanguage: String?
    private var hosts: [String] = []
    private var sitting: ExamSitting?
    private var lab: ClassLab?
    private var page: LivePage?
    private var clients: [UUID: Role] = [:]
    private var guest: Guest?
    private var place: ClassQueue.Place?
    private var isReturning = false
    private var isReset = false
    /// True while the page shows machines.
    private var isUp = false

    /// The operation that a new command interrupts.
    private var work: Task<Void, any Error>?
    private var mustBeginAgain = false

    /// - Parameters:
    ///   - status: the last known one, also from before a restart.
    ///   - open: finds the lab and its machines, for a section of the exam.
    init(
        _ student: ClassRoster.Student, status: ClassStatus.Seat?, language: String, queue: ClassQueue,
        proxy: ServiceProxy? = nil, sitting: ExamSitting? = nil,
        open: @escaping @Sendable (_ section: Int) async throws -> Workspace
    ) {
        self.student = student
        self.queue = queue
        self.proxy = proxy
        self.open = open
        self.language = language
        self.status = status ?? .init(number: student.number, finishedSteps: student.finishedSteps)
        self.status.phase = .waiting
        self.status.isOnline = false
        self.sitting = sitting
        self.status.record = sitting?.record
        if student.record?.section != sitting?.record.section { self.student.finishedSteps = 0 }
    }

    // MARK: The lab

    /// Keeps the lab up until the task is cancelled.
    func run() async {
        defer {
            Task {
                await queue.dismiss(student.number)
                await lab?.workstation?.disconnect()
            }
        }
        while !Task.isCancelled {
            await queue.expect(student.number)
            let work = Task { try await keepUp() }
            self.work = work
            do {
                try await withTaskCancellationHandler {
                    try await work.value
                } onCancel: {
                    work.cancel()
                }
            } catch is CancellationError {
                // A command has interrupted the work, or the class ends.
            } catch {
                await queue.dismiss(student.number)
                await show(.failed, "\(error)")
                await waitForCommand()
            }
        }
    }

    private func keepUp() async throws {
        if sitting?.record.hasFormerLab == true { try await leaveSection() }
        let lab = try await findLab()
        if mustBeginAgain {
            await show(.preparing, "")
            try await lab.takeDown()
            (mustBeginAgain, isReset) = (false, false)
            (status.finishedSteps, student.finishedSteps) = (0, 0)
        }
        if try await lab.isUp() {
            await queue.dismiss(student.number)
            try await NetworkClosure(lab.lab).apply()
        } else {
            await show(.waiting, "")
            let turn = try await queue.turn(of: student.number, memory: lab.memory)
            defer { turn.end() }
            await show(.preparing, "")
            try await lab.bringUp(finishedSteps: student.finishedSteps)
        }
        isUp = true
        defer { isUp = false }
        await show(.ready, "")
        try await page?.run()
    }

    /// Makes room for the next section of the exam.
    private func leaveSection() async throws {
        await lab?.workstation?.disconnect()
        (lab, page, status.finishedSteps, student.finishedSteps) = (nil, nil, 0, 0)
        await state.replace("", with: [:])
        await show(.preparing, "")
        try await sitting?.removeLab()
        try sitting?.noteRemoval()
        status.record = sitting?.record
    }

    private func findLab() async throws -> ClassLab {
        if let lab { return lab }
        let section = sitting?.record.section ?? 0
        var workspace = try await open(section)
        workspace.events = { [weak self] event in Task { await self?.note(event) } }
        let lab = ClassLab(workspace, lesson: sitting?.exam.lesson(ofSection: section, from: workspace.topology))
        self.lab = lab
        var options = LivePage.Options(
            language: ownLanguage ?? language, hasLesson: workspace.topology.isLesson, pausesWithoutClients: true)
        (options.maxCheckpoints, options.proxy) = (6, proxy)
        options.beginUndo = { [weak self, queue, number = student.number] in
            await self?.setReturning(true)
            do {
                let turn = try await queue.turn(of: number, memory: 0)
                return { [weak self] in
                    turn.end()
                    Task { await self?.setReturning(false) }
                }
            } catch {
                await self?.setReturning(false)
                throw error
            }
        }
        options.hasResult = { [weak self] in await self?.sitting?.hasResult($0) ?? false }
        options.followLesson = { [weak self] in await self?.follow($0, inSection: section) }
        page = LivePage(lab.lab, shells: lab.shells, options: options, state: state)
        return lab
    }

    /// Shows what happens now.
    private func note(_ event: LabEvent) async {
        guard status.phase == .preparing else { return }
        switch event {
        case .note(let text): await show(.preparing, text)
        case .machine(let name, let text), .machineDone(let name, let text), .machineFailed(let name, let text):
            await show(.preparing, "\(name): \(text)")
        case .stepStarted(let number, let count, let name):
            await show(.preparing, "\(number)/\(count)" + (sitting == nil ? " \(name)" : ""))
        case .stepRetrying, .stepFinished: break
        }
    }

    private func follow(_ view: LessonView, inSection section: Int) async {
        guard !view.exercises.isEmpty, section == sitting?.record.section ?? 0 else { return }
        status.finishedSteps = view.finishedSteps
        let exercise = view.current.map { (sitting?.record.earlierExercises ?? 0) + $0 + 1 }
        if exercise != status.exercise { (status.since, status.helpSince) = (Date(), nil) }
        (status.exercise, status.title) = (exercise, view.current.map { view.exercises[$0].title } ?? "")
        (status.missing, status.summaries) = (view.missing.map { String($0.prefix(500)) }, view.summaries)
        status.translate(to: language)
        (status.exercises, status.done, status.effort) = (
            view.exercises.count, view.exercises.count(where: \.isDone), view.effort
        )
        status.shown = view.exercises.indices.filter { view.exercises[$0].isSolved }.map { $0 + 1 }
        switch view.phase {
        case .stuck(let reason): status.detail = reason
        case .busy(let operation) where isReturning: status.detail = operation
        default: status.detail = view.notice ?? ""
        }
        grade(view)
        ownLanguage = view.language
        await lab?.workstation?.use(language: view.language)
        await publish()
    }

    /// Replaces the counts of a section by those of the whole exam, and ends a section that is finished.
    private func grade(_ view: LessonView) {
        guard let effort = sitting?.record.effort(with: view.effort) else { return }
        do { try sitting?.follow(view) } catch { status.detail = "cannot save the result: \(error)" }
        guard let record = sitting?.record else { return }
        let marks = Array(record.marks.joined())
        (status.record, status.effort, status.exercises, status.done) = (record, effort, marks.count, record.done)
        status.shown = marks.indices.filter { marks[$0] == .shown }.map { $0 + 1 }
        followSection()
    }

    /// Ends the work on a section that the record has left.
    private func followSection() {
        guard let record = sitting?.record, record.hasFormerLab else { return }
        status.record = record
        status.exercise = record.earlierExercises + 1
        status.finishedSteps = 0
        work?.cancel()
    }

    private func turn(to section: Int) async {
        guard isUp else { return }
        do { try sitting?.turn(to: section) } catch { status.detail = "cannot save the change of the section: \(error)" }
        followSection()
        await publish()
    }

    /// Brings the results up to date with the machines.
    func checkOnceMore() async { await page?.checkOnceMore() }

    private func setReturning(_ isReturning: Bool) async {
        self.isReturning = isReturning
        if !isReturning {
            isReset = false
            await lab?.workstation?.disconnect()
        }
        await show(isReturning ? .preparing : .ready, "")
    }

    private func show(_ phase: ClassStatus.Seat.Phase, _ detail: String) async {
        status.phase = phase
        status.detail = String(detail.prefix(2000))
        await publish()
    }

    /// Starts the lab again if it has failed.
    func retry() {
        guard status.phase == .failed else { return }
        (status.phase, status.detail) = (.waiting, "")
        work?.cancel()
    }

    /// Waits after a failure.
    private func waitForCommand() async {
        // A retry may have arrived while the failure was published.
        guard status.phase == .failed else { return }
        let waiting = Task { try await Time.sleep(for: .seconds(86400)) }
        work = waiting
        _ = await withTaskCancellationHandler {
            await waiting.result
        } onCancel: {
            waiting.cancel()
        }
    }

    /// Returns the lab to its beginning.
    func reset() async {
        if isUp, let lab, lab.lab.topology.isLesson {
            isReset = true
            _ = await page?.learn(.undo(to: 0))
        } else if isUp || status.phase == .failed || student.finishedSteps > 0 {
            (isReset, mustBeginAgain) = (true, true)
            work?.cancel()
        }
    }

    // MARK: The class

    func rename(_ student: ClassRoster.Student) async {
        let hasOtherKey = student.key != self.student.key
        (self.student.name, self.student.key) = (student.name, student.key)
        await publish()
        if hasOtherKey { await state.dismissClients() }
    }

    /// Updates the values that change without an event.
    func refresh(hosts: [String]) async {
        let place = status.phase == .waiting || isReturning ? await queue.place(of: student.number) : nil
        (self.place, self.hosts) = (place, hosts)
        if status.phase == .waiting { status.detail = place?.obstacle ?? "" }
        await state.set("time", Classroom.time())
        await publish()
    }

    private func publish() async {
        status.isOnline = clients.values.contains(.student)
        await state.set(
            "seat",
            Entry(
                number: student.number, name: student.name, phase: status.phase, detail: status.detail, isUp: isUp,
                ahead: place?.ahead, isOnline: status.isOnline, isWatched: clients.values.contains(.trainer), isReset: isReset,
                needsHelp: status.helpSince != nil, guest: guest,
                language: ownLanguage ?? language, hosts: hosts, section: sitting.map { $0.record.section + 1 },
                sections: sitting?.exam.sections.count,
                exam: sitting.map { ExamEntry(marks: $0.record.marks, allowsHelp: $0.exam.allowsHelp) }))
    }

    // MARK: Browsers

    /// Lets a browser in.
    func visit(as role: Role, _ id: UUID) async -> PageVisit {
        clients[id] = role
        await publish()
        return PageVisit(
            state: state, page: { await self.page }, admit: { await self.admit($0, from: $1) },
            leave: { await self.leave($0) }, welcome: .init(role: role.rawValue, id: id))
    }

    private func leave(_ id: UUID) async {
        clients[id] = nil
        if guest?.id == id { guest = nil }
        await publish()
    }

    private func admit(_ request: PageRequest, from id: UUID) async -> Bool {
        guard let role = clients[id] else { return false }
        if case .seat(let command) = request {
            await obey(command, from: id, role)
            return false
        }
        guard role.permits(request, isGuest: guest == Guest(id: id, isAllowed: true)) else { return false }
        guard case .section(let index) = request else { return true }
        await turn(to: index)
        return false
    }

    private func obey(_ command: PageRequest.SeatCommand, from id: UUID, _ role: Role) async {
        switch (command, role) {
        case (.retry, _): retry()
        case (.ask, .trainer): if guest == nil { guest = Guest(id: id) }
        case (.allow, .student): guest?.isAllowed = true
        case (.refuse, .student), (.end, .student): guest = nil
        case (.end, .trainer): if guest?.id == id { guest = nil }
        case (.help, .student): status.helpSince = status.helpSince ?? Date()
        case (.helped, _): status.helpSince = nil
        case (.help, .trainer), (.ask, .student), (.allow, .trainer), (.refuse, .trainer): break
        }
        await publish()
    }
}

extension ClassSeat.Role {
    /// Returns true if a browser may send a request to the lab.
    ///
    /// - Parameter isGuest: true for a trainer whom the student has allowed to type.
    func permits(_ request: PageRequest, isGuest: Bool) -> Bool {
        switch request {
        case .open, .shown, .placement: true
        // The student's browser decides about the size of terminals.
        case .resize: self == .student
        case .type, .control, .lesson, .language, .file, .section: self == .student || isGuest
        case .enter, .seat, .classroom, .course: false
        }
    }
}
