import Foundation
import LabCore
import LabFile

extension SurvivalReport {
    /// The report as JUnit XML, with a case for each trial. One that shows too little is skipped, never passed.
    package var junit: String {
        let cards = cards
        var cases = plan.trials.enumerated().map { index, trial in
            guard let result = results.first(where: { $0.trial == trial }) else {
                return StepResult(number: index + 1, name: trial.title, verdict: .skipped("interrupted"))
            }
            let outcome: StepResult.Verdict =
                switch verdict(of: result) {
                case .survived: .passed
                case .failed: .failed(failures(of: result).map { Mismatch(expected: "the stack to survive", actual: $0) })
                case .unknown: .skipped(doubts(about: result).joined(separator: "; "))
                case .accepted: .skipped(comments(on: result).joined(separator: "; "))
                case .error: .error(result.error ?? "")
                }
            let figures = zip(columns, figures(of: result)).map { "\($0): \($1)" }
            let titles = cards.filter { $0.cause.trials.contains(trial) }.map(\.title)
            return StepResult(
                number: index + 1, name: trial.title, verdict: outcome, duration: result.duration, tries: 1,
                output: (figures + comments(on: result) + titles).joined(separator: "\n"))
        }
        if !objections.isEmpty {
            let mismatches = objections.map { Mismatch(expected: "a sound stack before any trial", actual: $0) }
            cases.append(StepResult(number: cases.count + 1, name: "probes", verdict: .failed(mismatches)))
        }
        let secrets = distinctiveSecrets
        for index in cases.indices {
            cases[index].verdict = cases[index].verdict.masking(secrets)
            cases[index].output = secrets.masking(cases[index].output)
        }
        let run = RunReport(
            lab: stack.name, orchestrator: topology.orchestrator, started: started, duration: duration, results: cases)
        return JUnit.document(run)
    }

    /// The report as one JSON object. `docs/guides/survive.md` describes its keys.
    package func json() throws -> String {
        let advice: [[String: Any]] = advice.map { advice in
            let proofs: [[String: Any]] = advice.proofs.map {
                [
                    "trial": $0.symptom.trial.id, "changes": $0.remedies.map(\.change), "before": object(for: $0.symptom.before),
                    "after": object(for: $0.after),
                ]
            }
            return [
                "file": advice.place?.file.path(from: .currentDirectory()) ?? NSNull(), "line": advice.place?.line ?? NSNull(),
                "service": advice.remedy.service, "key": advice.remedy.key, "flaw": advice.headline,
                "change": advice.remedy.change, "byHand": advice.remedy.precautions, "proofs": proofs,
            ]
        }
        let causes: [[String: Any]] = cards.map { card in
            let place = card.cause.advice.first?.place ?? card.cause.place
            return [
                "kind": card.cause.kind.rawValue, "subject": card.cause.subject, "text": card.cause.headline,
                "fatal": card.cause.isFatal,
                "file": place?.file.path(from: .currentDirectory()) ?? NSNull(), "line": place?.line ?? NSNull(),
                "harms": card.cause.harms.map { ["trial": $0.trial?.id ?? NSNull(), "text": $0.text] as [String: Any] },
                "changes": card.cause.advice.map(\.remedy.change), "suggestions": card.cause.suggestions,
            ]
        }
        let probes: [[String: Any]] = survey.probes.map {
            [
                "service": $0.service, "url": $0.url(masking: survey.secrets), "status": $0.status ?? NSNull(),
                "needs": $0.needs.sorted(),
            ]
        }
        let dangers: [[String: Any]] = dangers.map {
            [
                "service": $0.service, "line": stack.place(of: $0.key, in: $0.service)?.line ?? NSNull(), "text": $0.text,
                "fatal": $0.isFatal,
            ]
        }
        let scope: [String: Any] = [
            "command": command, "files": files.map { $0.path(from: .currentDirectory()) }, "images": survey.images,
            "inside": survey.insidePorts, "databases": survey.stores.map(\.service),
            "notTried": (plan.unchosen + plan.omitted).map(\.id),
            "dangers": dangers, "trialsWithAdvice": resultsWithAdvice.map(object), "droppedAdvice": droppedAdvice,
            "adviceCosts": adviceCosts, "refused": refusals.destinations, "causes": causes,
            "verdictSeconds": Self.rounded(timeToVerdict),
        ]
        let report: [String: Any] = [
            "stack": stack.name, "orchestrator": topology.orchestrator.rawValue, "engine": survey.engineVersion,
            "light": topology.isLight, "faithful": topology.isFaithful,
            "emulated": survey.isEmulated, "started": started.formatted(.iso8601), "seconds": Self.rounded(duration),
            "exitStatus": Int(exitStatus),
            "probes": probes, "unprobed": unprobed, "homes": layout.homes,
            "trials": results.map(object), "leftOut": plan.twins.map { ["id": $0.trial.id, "sameAs": $0.same.id] },
            "advice": advice,
            "notes": notes + reservations + objections,
        ]
        let data = try JSONSerialization.data(
            withJSONObject: Self.masking(distinctiveSecrets, in: report.merging(scope) { $1 }),
            options: [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes])
        return String(decoding: data, as: UTF8.self)
    }

    /// Changes only texts, because a secret may also look like a key or a number.
    private static func masking(_ secrets: Secrets, in value: Any) -> Any {
        switch value {
        case let text as String: secrets.masking(text)
        case let list as [Any]: list.map { masking(secrets, in: $0) }
        case let object as [String: Any]: object.mapValues { masking(secrets, in: $0) }
        default: value
        }
    }

    private func object(for result: TrialResult) -> [String: Any] {
        func value(_ end: TrialResult.End) -> Any {
            switch end {
            case .after(let time): Self.rounded(time)
            case .withNode: "withNode"
            case .never: "never"
            }
        }
        var object: [String: Any] = ["id": result.trial.id, "title": result.trial.title, "verdict": verdict(of: result).rawValue]
        (object["error"], object["remarks"]) = (result.error, result.remarks)
        guard result.error == nil else { return object }
        return object.merging([
            "requests": result.tally.sent, "failedRequests": result.tally.failed,
            "outage": result.tally.sent == 0 ? NSNull() : value(result.outage),
            "backAfter": value(result.back), "load": Self.rounded(.seconds(result.load)), "doubts": doubts(about: result),
            "writes": result.writes.mapValues { ["acknowledged": $0.acknowledged, "lost": $0.lost] },
            "beside": result.company, "accepted": acceptances(in: result).map(\.text),
            "damages": result.damages.map { ["kind": $0.kind.rawValue, "service": $0.service, "text": $0.text] },
            "events": result.timeline.events.map { ["time": Self.rounded(.seconds($0.time)), "text": $0.text] as [String: Any] },
        ]) { $1 }
    }

    private static func rounded(_ time: Duration) -> Decimal { Decimal(Int((time.seconds * 10).rounded())) / 10 }
}
