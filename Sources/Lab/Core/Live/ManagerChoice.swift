import LabFile

extension Workspace {
    /// Returns the first machine that answers as a manager with a quorum.
    ///
    /// - Throws: ``LabError`` with the answer of each machine if none does.
    package func answeringManager(within limit: Duration) async throws -> String {
        let (fleet, running) = (fleet, try await machines().filter { $0.state == .running })
        guard !running.isEmpty else {
            throw LabError("no machine of lab \"\(name)\" is running; start them with \(command("up"))")
        }
        return try await withThrowingTaskGroup(of: (name: String, problem: String?).self) { group in
            for name in running.map(\.name) {
                group.addTask {
                    do { _ = try await withTimeout(limit) { try await fleet.swarm(of: name).nodes() } } catch {
                        return (name, "\(error)")
                    }
                    return (name, nil)
                }
            }
            defer { group.cancelAll() }
            var problems: [String] = []
            for try await (name, problem) in group {
                guard let problem else { return name }
                problems.append("\(name): \(problem.prefix(200))")
            }
            try Task.checkCancellation()
            throw LabError((["no manager answers"] + problems.sorted()).joined(separator: "\n"))
        }
    }
}
