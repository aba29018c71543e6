import LabCompose
import LabFile

/// A finding that the authors of a stack know, and that does not fail the run.
struct Acceptance: Sendable, Equatable {
    /// One of ``findings``.
    let finding: String
    /// Nil for all services.
    let service: String?
    /// Kinds and names of trials; empty for all.
    let trials: [String]
    let reason: String

    static let (outage, danger) = ("outage", "danger")
    /// A trial that shows too little.
    static let inconclusive = "inconclusive"
    private static let findings =
        Damage.Kind.allCases.filter { $0.isFatal || $0.isDiagnosis }.map(\.rawValue) + [outage, danger, inconclusive]

    /// Reads an entry of `accept`.
    init(_ value: ComposeValue, services: [String]) throws {
        try value.check(keys: ["finding", "service", "trials", "reason"], of: "an entry of x-swarmlab.accept")
        let word = value["finding"]?.string ?? ""
        guard let finding = Self.findings.first(where: { $0.lowercased() == word.lowercased().filter(\.isLetter) }) else {
            throw LabError(
                "x-swarmlab.accept: \(word.quoted()) is no finding; name one of \(Self.findings.joined(separator: ", "))")
        }
        guard let reason = value["reason"]?.string, !reason.isEmpty else {
            throw LabError("x-swarmlab.accept: \(finding) has no \"reason\"; say why it does no harm")
        }
        (self.finding, self.reason, service) = (finding, reason, value["service"]?.string)
        trials = (value["trials"]?.items ?? []).compactMap { $0.string?.lowercased() }
        if let service, !services.contains(service) {
            throw LabError("x-swarmlab.accept: the stack has no service \(service.quoted())")
        }
        if let word = trials.first(where: { Trial.Kind(rawValue: String($0.prefix { $0 != ":" })) == nil }) {
            throw LabError("x-swarmlab.accept: \(word.quoted()) is no trial; name a kind such as kill, or kill:web")
        }
    }

    /// - Parameter trial: nil for a finding of the file.
    func covers(_ finding: String, of service: String?, in trial: Trial?) -> Bool {
        finding == self.finding && (self.service == nil || self.service == service)
            && (trials.isEmpty || trial.map { trials.contains($0.kind.rawValue) || trials.contains($0.id.lowercased()) } == true)
    }
}

extension ComposeValue {
    /// - Throws: ``LabError`` unless this is a mapping with no other keys.
    func check(keys: [String], of subject: String) throws {
        guard case .mapping = self else {
            throw LabError("\(subject) must be a mapping with the keys \(keys.joined(separator: ", "))")
        }
        guard let key = entries.map(\.key).first(where: { !keys.contains($0) }) else { return }
        let hint = Spelling.closest(to: key, among: keys).map { "did you mean \"\($0)\"?" }
        throw LabError("\(subject) has the unknown key \(key.quoted()); \(hint ?? "known keys: \(keys.joined(separator: ", "))")")
    }
}
