extension Array where Element: Sendable {
    /// Works on all elements at once, and returns the results in order.
    func concurrentCompactMap<Result: Sendable>(_ work: @escaping @Sendable (Element) async throws -> Result?) async throws
        -> [Result]
    {
        try await withThrowingTaskGroup(of: (Int, Result?).self) { group in
            for (index, element) in enumerated() { group.addTask { (index, try await work(element)) } }
            return try await group.reduce(into: []) { $0.append($1) }.sorted { $0.0 < $1.0 }.compactMap(\.1)
        }
    }
}
