/// All operations on one object.
struct History: Sendable {
    var initial = Register()
    var operations: [Operation] = []

    /// Checks whether the history is linearizable: each operation takes effect at one instant between its request and its response.
    ///
    /// This is the algorithm of Wing and Gong with Lowe's memoization: it tries every order of concurrent operations, and each
    /// intermediate state once.
    /// - Returns: nil if it is, otherwise the first operation that no order explains.
    func contradiction() -> Operation? {
        let (answered, unanswered) = relevantOperations()
        var best = (count: -1, next: Operation?.none)
        var reached: Set<Progress> = [Progress(register: initial)]
        var pending = Array(reached)
        while let progress = pending.popLast() {
            // Any of the operations can be next that started before the first response among them.
            var next: [Int] = []
            var first: Operation?
            for index in progress.prefix..<answered.count where !progress.others.contains(index) {
                let operation = answered[index]
                if let first, operation.time.lowerBound > first.time.upperBound { break }
                next.append(index)
                if first.map({ operation.time.upperBound < $0.time.upperBound }) ?? true { first = operation }
            }
            guard let first else { return nil }
            let count = progress.prefix + progress.others.count
            if count > best.count { best = (count, first) }

            var tried: Set<Operation.Action> = []
            for (index, operation) in unanswered.enumerated() where !progress.late.contains(index) {
                if operation.time.lowerBound > first.time.upperBound { break }
                guard tried.insert(operation.action).inserted, let register = progress.register.applying(operation.action) else {
                    continue
                }
                var new = progress
                new.register = register
                new.late.insert(index)
                if reached.insert(new).inserted { pending.append(new) }
            }
            // The last one is tried first.
            for index in next.reversed() {
                let operation = answered[index]
                guard operation.time.lowerBound <= first.time.upperBound,
                    let register = progress.register.applying(operation.action)
                else { continue }
                var new = progress
                new.register = register
                new.others.insert(index)
                while new.others.remove(new.prefix) != nil { new.prefix += 1 }
                if reached.insert(new).inserted { pending.append(new) }
            }
        }
        return best.next
    }

    /// Returns the operations that succeeded, and those whose outcome matters although it is unknown, in order of their requests.
    private func relevantOperations() -> (answered: [Operation], unanswered: [Operation]) {
        let sorted = operations.sorted { $0.time.lowerBound < $1.time.lowerBound }
        let answered = sorted.filter { $0.outcome == .done }
        let seen = Set(answered.compactMap { if case .read(let value, _) = $0.action { value } else { nil } })
        let unanswered = sorted.compactMap { operation -> Operation? in
            guard case .unknown = operation.outcome else { return nil }
            var operation = operation
            switch operation.action {
            // An update that no client saw explains nothing.
            case .update(let value, _) where !seen.contains(value): return nil
            // Objects that no client saw are interchangeable.
            case .create(let value) where !seen.contains(value): operation.action = .create(0)
            default: break
            }
            return operation
        }
        return (answered, unanswered)
    }
}

/// A set of operations that have taken effect, and the state that they led to.
private struct Progress: Hashable {
    var register: Register
    /// Number of answered operations, from the first one on, that have all taken effect.
    var prefix = 0
    /// Answered operations after the prefix.
    var others: Set<Int> = []
    /// Unanswered operations.
    var late: Set<Int> = []
}
