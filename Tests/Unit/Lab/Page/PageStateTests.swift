import Foundation
import Testing

@testable import LabPage

struct PageStateTests {
    private let state = PageState()

    @Test func `clients get only what has changed since their last revision`() async throws {
        await state.set("lab", ["name": "one"])
        await state.replace("task/", with: ["task/a": 1, "task/b": 2])
        let first = await state.changes(after: 0)
        #expect(first.isComplete)
        #expect(first.values == ["lab": #"{"name":"one"}"#, "task/a": "1", "task/b": "2"])

        await state.replace("task/", with: ["task/b": 2, "task/c": 3])
        let second = await state.changes(after: first.revision)
        #expect(!second.isComplete)
        #expect(second.values == ["task/a": nil, "task/c": "3"])
        #expect(second.message == #"{"type":"state","complete":false,"values":{"task/a":null,"task/c":3}}"#)
        // The same values again are no change.
        await state.replace("task/", with: ["task/b": 2, "task/c": 3])
        #expect(await state.changes(after: second.revision).values.isEmpty)
    }

    @Test func `a client that was away for long starts again`() async {
        await state.set("lab", "one")
        let seen = await state.changes(after: 0).revision
        for number in 0..<2500 {
            await state.replace("task/", with: ["task/\(number)": number])
        }
        let changes = await state.changes(after: seen)
        #expect(changes.isComplete)
        #expect(changes.values == ["lab": #""one""#, "task/2499": "2499"])
    }

    @Test func `a bell rings at once and after changes`() async {
        var bell = await state.bell().makeAsyncIterator()
        #expect(await bell.next() != nil)
        await state.set("lab", 1)
        #expect(await bell.next() != nil)
        #expect(await state.hasClients)
    }
}
