import LabCompose
import Synchronization
import Testing

@testable import LabSurvival

@Suite struct OverrideCheckTests {
    private let project: Project
    private let baseline = [TrialResult(.update, failed: 60), TrialResult(.kill, failed: 10)]

    init() throws { project = try Project(web: "init: true") }

    /// Checks a health check and `start-first`, which have each helped an update.
    ///
    /// - Parameter kill: returns the result of the other trial with some settings.
    private func check(kill: @escaping @Sendable (ServiceOutline) -> TrialResult) async throws -> OverrideCheck.Outcome {
        let remedies = Remedies(service: project.services[0], survey: project.survey)
        let symptom = Symptom.ofRollouts(of: project.services[0], in: baseline, twins: [], survey: project.survey)[0]
        let proposals = [remedies.healthCheck(), remedies.startFirst("update_config")].compactMap(\.self).map {
            Proposal(symptom: symptom, remedies: [$0])
        }
        var check = OverrideCheck(baseline: baseline, tolerance: .seconds(5)) { [stack = project.stack] trials, changes in
            var stack = stack
            stack.apply(changes)
            let update = TrialResult(.update, failed: changes == StackOverride() ? 60 : 0)
            return trials.map { $0.kind == .kill ? kill(ServiceOutline.all(in: stack)[0]) : update }
        }
        return try await check.check(proposals)
    }

    private func keys(_ outcome: OverrideCheck.Outcome) -> [String] { outcome.proofs.flatMap(\.remedies).map(\.key) }

    @Test func `harmless advice stays, after all trials`() async throws {
        let outcome = try await check { _ in TrialResult(.kill, failed: 15) }
        #expect(keys(outcome).count == 2 && outcome.results.map(\.trial.kind) == [.update, .kill] && outcome.dropped.isEmpty)
    }

    @Test(arguments: [
        TrialResult(.kill, failed: 90), TrialResult(.kill, damage: .down), TrialResult(.kill, damage: .lostWrites),
        TrialResult(trial: Trial(kind: .kill, subject: "web"), error: "web does not start"),
    ])
    func `the advice that makes another trial worse is dropped`(worse: TrialResult) async throws {
        let outcome = try await check { $0.has("healthcheck") ? worse : TrialResult(.kill, failed: 10) }
        #expect(keys(outcome) == ["deploy.update_config.order"])
        #expect(outcome.dropped.count == 1 && outcome.dropped[0].contains("healthcheck"))
        #expect(outcome.results.map(\.tally.failed) == [0])
    }

    @Test func `advice is not blamed for a trial that is also worse without it`() async throws {
        #expect(keys(try await check { _ in TrialResult(.kill, failed: 90) }).count == 2)
    }

    @Test(arguments: [TrialResult(.kill, failed: 90), TrialResult(.kill, damage: .lostWrites)])
    func `harm that happens only once does not decide`(once: TrialResult) async throws {
        let isFirst = Mutex(true)
        let outcome = try await check { _ in
            isFirst.withLock { exchange(&$0, with: false) } ? once : TrialResult(.kill, failed: 10)
        }
        #expect(keys(outcome).count == 2)
    }

    @Test func `a loss that the stack has in another trial is not the fault of a change`() {
        let check = OverrideCheck(baseline: [TrialResult(.update, damage: .lostWrites), TrialResult(.kill)], tolerance: .zero) {
            _, _ in []
        }
        #expect(check.harm(in: TrialResult(.kill, damage: .lostWrites)) == nil)
        #expect(check.harm(in: TrialResult(.kill, damage: .lostData)) != nil)
    }

    @Test func `advice is not blamed for damage that a busy computer has hidden before`() {
        var result = TrialResult(.kill, damage: .lostData)
        result.addFindings(of: TrialResult(.kill, damage: .down))
        let check = OverrideCheck(baseline: [result.onBusyComputer], tolerance: .zero) { _, _ in [] }
        #expect(check.harm(in: result) == nil)
    }

    @Test func `advice is not blamed for machines that no longer start`() async throws {
        let outcome = try await check { _ in TrialResult(trial: TrialResult(.kill).trial, error: "no space left on device") }
        #expect(outcome.dropped.isEmpty && outcome.results.last?.error != nil)
    }

    @Test func `less damage is worth a longer outage`() {
        let check = OverrideCheck(baseline: [TrialResult(.update, damage: .sharedVolume)], tolerance: .seconds(5)) { _, _ in
            throw CancellationError()
        }
        #expect(check.harm(in: TrialResult(.update, failed: 90)) == nil)
        #expect(check.harm(in: TrialResult(.update, failed: 90, damage: .sharedVolume)) != nil)
    }
}
