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

/// Calls `body` for all elements at once, and returns the results in their order. An error cancels no other call: the first one is thrown
/// when all have ended.
@discardableResult
package func mapConcurrently<Element: Sendable, Value: Sendable>(
    _ elements: [Element], _ body: @escaping @Sendable (Element) async throws -> Value
) async throws -> [Value] {
    try await withThrowingTaskGroup(of: (index: Int, value: Value).self) { group in
        for (index, element) in elements.enumerated() { group.addTask { (index, try await body(element)) } }
        var results: [Result<(index: Int, value: Value), any Error>] = []
        while let result = await group.nextResult() { results.append(result) }
        return try results.map { try $0.get() }.sorted { $0.index < $1.index }.map(\.value)
    }
}

/// Runs `body` to its end even if the surrounding task is cancelled, for example to clean up.
package func uninterrupted<Value: Sendable>(_ body: @escaping @Sendable () async throws -> Value) async throws -> Value {
    try await Task.detached { try await body() }.value
}
