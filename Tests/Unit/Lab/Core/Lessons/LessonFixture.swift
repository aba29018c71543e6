import LabFakes
import Synchronization
import Testing

@testable import LabCore

/// A lesson on machines in memory that remember what was created on them: `create X`, `remove X`, `list X` and `clear`.
final class LessonFixture: Sendable {
    static let lesson = """
        name: t
        machines: {a: {role: none}}
        steps:
          - {name: prepare, on: a, run: create base}
          - name: one
            text: "# First\\nCreate it: ${run}"
            hint: [try it, "create …"]
            on: a
            run: create one
            check: {on: a, run: list one, missing: there is no one}
          - name: look
            text: "# Look"
          - name: two
            text: "# Second"
            on: a
            run: create two
            check: {on: a, run: list two, missing: there is no two}
        """

    private final class Objects: Sendable { let names = Mutex<Set<String>>([]) }

    let lab: LabFixture
    private let objects: Objects
    private let latest = Latest()

    private final class Latest: Sendable { let view = Mutex(LessonView()) }

    init() {
        let objects = Objects()
        self.objects = objects
        lab = LabFixture(
            FakeFleet { _, command in
                let words = command.split(separator: " ").map(String.init)
                let exists = objects.names.withLock { names in
                    if words.first == "clear" { names = [] }
                    if words.first == "create" { names.insert(words[1]) }
                    if words.first == "remove" { names.remove(words[1]) }
                    return words.count > 1 && names.contains(words[1])
                }
                return CommandResult(status: exists || words.first != "list" ? 0 : 1, stdout: "")
            })
    }

    var names: Set<String> {
        get { objects.names.withLock { $0 } }
        set { objects.names.withLock { $0 = newValue } }
    }

    var view: LessonView { latest.view.withLock { $0 } }

    /// Runs a lesson while `body` plays the learner.
    func learn(_ text: String = lesson, _ body: (LessonGuide) async throws -> Void) async throws {
        try await learn(in: lab.workspace(text), body)
    }

    func learn(
        in workspace: Workspace, hasResult: @escaping LessonGuide.HasResult = { _ in false },
        _ body: (LessonGuide) async throws -> Void
    ) async throws {
        let guide = try LessonGuide(workspace, language: "en", hasResult: hasResult) { [latest] view in
            latest.view.withLock { $0 = view }
        }
        let task = Task { try await guide.run() }
        defer { task.cancel() }
        try await body(guide)
    }

    /// Waits until the view fulfils a condition.
    func wait(_ what: Comment, until condition: (LessonView) -> Bool) async throws {
        for _ in 0..<2000 where !condition(view) { try await Task.sleep(for: .milliseconds(10)) }
        #expect(condition(view), what)
    }
}
