import Foundation
import LabCore
import LabFile
import MachineHost

/// Shows one lab at a time on a page, and lets a learner choose the next lesson there.
actor CourseDesk {
    enum Command: Sendable, Equatable {
        /// Shows a lesson, and creates its machines if it has none.
        case open(String)
        /// Removes the machines of a lesson.
        case remove(String)
    }

    /// The content of the start page.
    private struct Entry: Encodable {
        struct Lesson: Encodable {
            var name, title, about: String
            var part, level: String?
            var minutes: Int?
            var exercises: Int
            var done: Int?
            var isFinished: Bool
        }

        var lessons: [Lesson]
        var language: String
        /// The lesson that is being opened or removed.
        var busy: String?
        /// The operation in progress, or the reason why the last one has failed.
        var detail: String
    }

    nonisolated let state = PageState()
    private(set) var page: LivePage?
    private let school: LabPage.School?
    private var options: LivePage.Options
    private var commands: [Command] = []
    private var showing: Task<Void, any Error>?
    private var busy: String?
    private var detail = ""

    /// - Parameter school: nil if the page only has one lab.
    init(school: LabPage.School?, options: LivePage.Options) { (self.school, self.options) = (school, options) }

    /// Serves until the task is cancelled, or the first lab is taken down from outside.
    func run(first: LabPage.Session?) async throws {
        var (session, endsWithLab) = (first, first != nil)
        let covers = school?.course.pictures()
        await state.set("covers", covers)
        while true {
            await publish()
            if commands.isEmpty {
                let showing = Task { [session] in
                    if let session { try await show(session) } else { try await Time.sleep(for: .seconds(86400)) }
                }
                self.showing = showing
                let result = await withTaskCancellationHandler {
                    await showing.result
                } onCancel: {
                    showing.cancel()
                }
                try Task.checkCancellation()
                page = nil
                if commands.isEmpty {
                    try result.get()
                    if endsWithLab { return }
                    session = nil
                }
                await state.replace("", with: ["course": entry(), "covers": covers])
            }
            guard !commands.isEmpty else { continue }
            let command = commands.removeFirst()
            session = await obey(command, shown: session)
            if case .remove(let name) = command, name != first?.lab.name { continue }
            endsWithLab = false
        }
    }

    private func show(_ session: LabPage.Session) async throws {
        var options = options
        options.followLesson = { [weak self, name = session.lab.name] in await self?.follow($0, of: name) }
        let page = LivePage(session.lab, shells: session.shells, options: options, state: state)
        self.page = page
        try await page.run()
    }

    private func follow(_ view: LessonView, of name: String) async {
        if view.phase == .finished { try? school?.course.finish(name) }
        await publish()
    }

    /// Handles a request of a browser. Returns false for one that does not concern the lab.
    func admit(_ request: PageRequest) async -> Bool {
        switch request {
        case .language(let language) where language.count <= 10:
            options.language = language
            await publish()
        case .course(let command) where school != nil && commands.count < 4 && !commands.contains(command):
            commands.append(command)
            showing?.cancel()
        default: break
        }
        return true
    }

    /// - Returns: the lab to show afterwards.
    private func obey(_ command: Command, shown: LabPage.Session?) async -> LabPage.Session? {
        let (name, isRemoval) =
            switch command {
            case .open(let name): (name, false)
            case .remove(let name): (name, true)
            }
        guard let school, school.course.lessons().contains(where: { $0.topology.name == name }) else { return shown }
        (busy, detail) = (name, "")
        defer { busy = nil }
        await publish()
        do {
            guard isRemoval else { return try await school.open(name) { [weak self] event in Task { await self?.note(event) } } }
            try await school.remove(name)
            return shown?.lab.name == name ? nil : shown
        } catch {
            detail = "\(error)"
            return nil
        }
    }

    private func note(_ event: LabEvent) async {
        guard busy != nil, case .machine(let name, let text) = event else { return }
        await state.set("opening", "\(name): \(text)")
    }

    private func publish() async { await state.set("course", entry()) }

    private func entry() -> Entry? {
        let language = options.language
        let lessons = school?.course.lessons().map { lesson in
            let (topology, syllabus) = (lesson.topology, lesson.topology.syllabus)
            return Entry.Lesson(
                name: topology.name, title: syllabus.title?[language] ?? topology.name, about: topology.summary[language],
                part: syllabus.part?.rawValue, level: syllabus.level?.rawValue,
                minutes: syllabus.duration.map { Int($0.seconds / 60) },
                exercises: lesson.exercises,
                done: lesson.done, isFinished: lesson.isFinished)
        }
        return lessons.map { Entry(lessons: $0, language: language, busy: busy, detail: detail) }
    }
}
