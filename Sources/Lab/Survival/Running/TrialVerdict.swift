import LabCore
import LabFile

/// The state in which a wait for the stack has ended.
struct StackState: Equatable {
    /// The reasons why services are not back, by their names in the Compose file.
    var missing: [String: String] = [:]
    var requestsFail = false
    /// The time from which the stack has been in this state.
    var since = 0.0
}

/// The judgement of a trial: when requests succeeded again, when the stack was back, and which services were harmed.
struct TrialVerdict: Equatable {
    let outage: TrialResult.End
    let back: TrialResult.End
    let damages: [Damage]

    /// - Parameters:
    ///   - requests: those of the trial, with times that count from `start`.
    ///   - whileAway: the state while the trial kept a node away, or the final state if it took none.
    init(of trial: Trial, start: Double, requests: [Request], whileAway: StackState, final: StackState) {
        if final.requestsFail {
            outage = .never
        } else {
            outage = whileAway.requestsFail ? .withNode : .after(Tally(requests).outage)
        }
        if !final.missing.isEmpty {
            back = .never
        } else if !whileAway.missing.isEmpty {
            back = .withNode
        } else {
            let lastFailure = requests.filter { $0.failure != nil }.map(\.sent).max() ?? 0
            back = .after(.seconds(max(whileAway.since - start, lastFailure)))
        }
        let waiting = whileAway.missing.keys.sorted().filter { final.missing[$0] == nil }
        damages =
            waiting.map { Damage(kind: .waiting, service: $0, text: "\($0) waits for \(trial.subject)") }
            + final.missing.sorted { $0.key < $1.key }.map { Damage(kind: .down, service: $0.key, text: "\($0.key) \($0.value)") }
    }
}

extension TrialResult {
    /// Adds the time of a health check for which the trial has not waited.
    mutating func addSkipped(_ time: Duration) {
        guard time > .zero else { return }
        if case .after(let own) = outage, own > .seconds(1) { outage = .after(own + time) }
        if case .after(let own) = back { back = .after(own + time) }
        remarks.append("the times include \(time.brief) of the health check, which the trial has shortened")
    }
}

extension Damage {
    /// Returns nil if a service has reached the release that was deployed.
    init?(ofReleased service: ServiceOutline, status: StackStatus, sample: SwarmState) {
        let isUndone = sample.service(service.fullName)?.updateStatus?.state?.hasPrefix("rollback") == true
        let judged = status.services.first { $0.name == service.fullName }
        guard let reason = judged?.reason ?? (isUndone ? "the swarm has rolled it back" : nil) else { return nil }
        let details = ([reason] + (judged?.output.suffix(1) ?? [])).joined(separator: "; ")
        self.init(kind: .failedRelease, service: service.name, text: "\(service.name) does not reach the release: \(details)")
    }
}
