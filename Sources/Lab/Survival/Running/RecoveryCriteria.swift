import LabFile

/// Decides when a wait for the stack is over: because the stack is back, or because the swarm has given up.
struct RecoveryCriteria {
    enum Progress: Equatable {
        case ended(StackState)
        /// All is well, but not yet for the stable period.
        case stabilizing
        case recovering
    }

    let services: [ServiceOutline]
    /// The seconds for which all has to be well. A request that gets no response fails within them.
    let stablePeriod: Double
    /// The time that the services took to start.
    let startTime: Duration

    /// - Parameters:
    ///   - failing: the services whose probes have failed within the stable period.
    ///   - silent: the services with a task that has not answered inside the network yet.
    func progress(of recovery: Recovery, failing: Set<String>, silent: Set<String> = [], at now: Double) -> Progress {
        if let complete = recovery.completeSince, failing.isEmpty, silent.isEmpty {
            return now - complete >= stablePeriod ? .ended(StackState(since: complete)) : .stabilizing
        }
        // Services that need a bound one cannot start before its node returns.
        let waitsForNode = recovery.boundSince.map { now > $0 + startTime.seconds + stablePeriod } ?? false
        guard waitsForNode || now > recovery.lastProgress + idleTimeout(for: recovery) else { return .recovering }
        let certain = waitsForNode ? recovery.bound : recovery.keepsRelease ? recovery.goal.released : nil
        var state = StackState(requestsFail: !failing.isEmpty, since: recovery.lastProgress)
        for service in services where certain?.contains(service.fullName) ?? true {
            // A service that lacks tasks explains why others do not respond.
            let isUnresponsive = recovery.lacking.isEmpty && (silent.isEmpty ? failing : silent).contains(service.name)
            state.missing[service.name] =
                isUnresponsive ? "runs, but does not answer" : recovery.lacking[service.fullName].map { "has \($0)" }
        }
        return .ended(state)
    }

    /// Returns the seconds for which nothing may happen before the swarm counts as having given up.
    private func idleTimeout(for recovery: Recovery) -> Double {
        if recovery.keepsRelease { return stablePeriod + 1 }
        // Servers need time to start, and Docker's nodes to learn of each other's tasks.
        if recovery.lacking.isEmpty { return (startTime * 2).seconds + 10 * stablePeriod }
        let delays = services.filter { recovery.isLooping && recovery.lacking[$0.fullName] != nil }.map(\.restartDelay)
        return 2 * stablePeriod + ((delays.max() ?? .zero) * 2).seconds
    }
}
