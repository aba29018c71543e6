/// The treatment of the other calls of ``mapConcurrently(_:limit:afterFailure:_:)`` when one throws.
public enum FailurePolicy: Sendable {
    /// Lets all of them run to their end.
    case finishOthers
    /// Cancels the running ones, and starts no further one.
    case cancelOthers
}

/// Calls `body` for each element, at most `limit` at a time, and returns the results in the order of the elements.
///
/// - Throws: the earliest error, once all calls have ended.
@discardableResult
public func mapConcurrently<Element: Sendable, Value: Sendable, Failure: Error>(
    _ elements: [Element], limit: Int = .max, afterFailure policy: FailurePolicy = .finishOthers,
    _ body: @escaping @Sendable (Element) async throws(Failure) -> Value
) async throws(Failure) -> [Value] {
    let outcome = await withTaskGroup(of: (index: Int, result: Result<Value, Failure>).self) { group in
        var waiting = elements.indices.makeIterator()
        func startNext() {
            guard let index = waiting.next() else { return }
            group.addTask { (index, await Result(of: elements[index], body)) }
        }
        for _ in 0..<min(max(1, limit), elements.count) { startNext() }

        var values = [Value?](repeating: nil, count: elements.count)
        var failure: Failure?
        while let (index, result) = await group.next() {
            switch result {
            case .success(let value): values[index] = value
            case .failure(let error): failure = failure ?? error
            }
            if failure != nil, policy == .cancelOthers { group.cancelAll() } else { startNext() }
        }
        return (values: values, failure: failure)
    }
    if let failure = outcome.failure { throw failure }
    return outcome.values.compactMap { $0 }
}

/// Calls `body` for each element, at most `limit` at a time. The first error cancels the others.
public func forEachConcurrently<Element: Sendable>(
    _ elements: [Element], limit: Int, _ body: @escaping @Sendable (Element) async throws -> Void
) async throws {
    try await mapConcurrently(elements, limit: limit, afterFailure: .cancelOthers, body)
}

/// Calls `body` for each element, at most `limit` at a time, and returns each call's value or error in the order of the elements.
public func resultsConcurrently<Element: Sendable, Value: Sendable>(
    _ elements: [Element], limit: Int = .max, _ body: @escaping @Sendable (Element) async throws -> Value
) async -> [Result<Value, any Error>] {
    await mapConcurrently(elements, limit: limit) { await Result(of: $0, body) }
}

/// Runs `body` to its end even if the surrounding task is cancelled, for example to clean up.
public func uninterrupted<Value: Sendable>(_ body: @escaping @Sendable () async throws -> Value) async throws -> Value {
    try await Task.detached { try await body() }.value
}

extension Result {
    /// The error, if there is one.
    public var failure: Failure? {
        guard case .failure(let error) = self else { return nil }
        return error
    }

    fileprivate init<Element>(of element: Element, _ body: (Element) async throws(Failure) -> Success) async {
        do {
            self = .success(try await body(element))
        } catch {
            self = .failure(error)
        }
    }
}
