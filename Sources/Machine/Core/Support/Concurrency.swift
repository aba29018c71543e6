/// Runs `body` for every element, at most `limit` at a time. The first error cancels the others and is thrown when they have
/// ended.
package func forEachConcurrently<Element: Sendable>(
    _ elements: [Element], limit: Int, _ body: @escaping @Sendable (Element) async throws -> Void
) async throws {
    try await withThrowingTaskGroup(of: Void.self) { group in
        var waiting = elements.makeIterator()
        for _ in 0..<max(1, limit) {
            guard let element = waiting.next() else { break }
            group.addTask { try await body(element) }
        }
        while try await group.next() != nil {
            if let element = waiting.next() { group.addTask { try await body(element) } }
        }
    }
}
