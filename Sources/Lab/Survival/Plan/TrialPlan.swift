import Foundation
import LabFile
import Processes

/// Chooses the trials of a stack, and leaves out those that cannot differ from another one.
struct TrialPlan: Sendable {
    /// A trial that is left out, with the one that stands for it.
    struct Twin {
        let trial: Trial
        let same: Trial
    }

    private(set) var trials: [Trial] = []
    private(set) var twins: [Twin] = []
    /// The words of `--only` that would cut off the only node.
    let impossibleCuts: [String]
    /// The trials that `--only` has not chosen.
    private(set) var unchosen: [Trial] = []

    /// The trials of nodes that only the thorough plan has.
    private(set) var omitted: [Trial] = []

    /// More would take hours on a laptop.
    private static let maxTrials = 120

    /// - Parameters:
    ///   - services: those that keep running.
    ///   - words: the values of `--only`: kinds, services, nodes, or `KIND:NAME`. Empty for all trials.
    ///   - losesNodesOnce: true for one trial of each node, unless `words` choose some.
    /// - Throws: ``LabError`` if a word chooses nothing, or if there are no trials or too many.
    init(
        services: [ServiceOutline], layout: Layout, only words: [String], hasFormerRelease: Bool = false,
        losesNodesOnce: Bool = false
    ) throws {
        guard !services.isEmpty else {
            throw LabError(
                "the stack has no service that keeps running, so there is nothing to survive; lab try alone runs its jobs")
        }
        let names = Set(services.map(\.name))
        let tenants = Dictionary(
            uniqueKeysWithValues: layout.nodes.map { ($0.name, layout.services(on: $0.name).filter(names.contains)) })
        let nodes = (layout.nodes.dropFirst() + layout.nodes.prefix(1)).filter { tenants[$0.name] != [] }
        var all = hasFormerRelease ? Trial.Kind.ofReleases.map { Trial(kind: $0, subject: "") } : []
        all += services.flatMap { service in Trial.Kind.ofServices.map { Trial(kind: $0, subject: service.name) } }
        let faults = Trial.Kind.ofNodes.filter { $0 != .cut || layout.nodes.count > 1 }
        all += nodes.flatMap { node in faults.map { Trial(kind: $0, subject: node.name) } }
        all += [Trial(kind: .leader, subject: layout.leader), Trial(kind: .blackout, subject: "")]

        let words = words.flatMap { $0.split { $0 == "," || $0.isWhitespace } }.map { $0.lowercased() }
        // Nearly each stack needs its registry, so this trial only runs on request.
        if words.contains(where: { $0.prefix { $0 != ":" } == Trial.Kind.registry.rawValue }) {
            all += nodes.map { Trial(kind: .registry, subject: $0.name) }
        }
        func aliases(of trial: Trial) -> [String] {
            let own = services.filter { $0.name == trial.service }.map(\.fullName) + [trial.subject]
            let hosted = trial.node.flatMap { tenants[$0] } ?? []
            return ([trial.kind.rawValue] + own + (own + hosted).map { "\(trial.kind.rawValue):\($0)" }).map { $0.lowercased() }
        }
        let known = Set(all.flatMap(aliases))
        let cuts = faults.contains(.cut) ? [] : words.filter { $0.prefix { $0 != ":" } == Trial.Kind.cut.rawValue }
        if let word = cuts.first, cuts == words {
            throw LabError("--only \(word) needs a second node to be cut off from: add --workers 1")
        }
        impossibleCuts = cuts
        if let word = words.first(where: { !known.contains($0) && !cuts.contains($0) }) {
            if Trial.Kind.ofReleases.map(\.rawValue).contains(word) {
                throw LabError("--only \(word) needs the Compose file of the former release: add --from FILE")
            }
            let meant = Spelling.closest(to: word, among: known.sorted()).map { "; did you mean \"\($0)\"?" } ?? ""
            throw LabError(
                "--only: \(word.quoted()) chooses no trial\(meant)\nName a kind (\(Trial.Kind.allCases.map(\.rawValue).joined(separator: ", "))), "
                    + "a service, a node (\(nodes.map(\.name).joined(separator: ", "))), or both, such as update:\(services[0].name)"
            )
        }

        /// Returns the properties that decide on the result of a trial.
        func essence(of trial: Trial) -> [String] {
            if let service = services.first(where: { $0.name == trial.service }) {
                let isLikeUpdate =
                    trial.kind == .rollback && service.rollout("update_config") == service.rollout("rollback_config")
                return [isLikeUpdate ? Trial.Kind.update.rawValue : trial.kind.rawValue, service.name]
            }
            guard let node = layout.nodes.first(where: { $0.name == trial.node }) else { return [trial.id] }
            // A drained manager keeps its part in the quorum.
            let rank = trial.drains ? "" : node.name == layout.leader ? "leader" : node.role
            return [(trial.kind == .leader ? .power : trial.kind).rawValue, rank] + tenants[node.name, default: []]
        }
        var seen: [[String]: Trial] = [:]
        unchosen = all.filter { !words.isEmpty && !aliases(of: $0).contains(where: words.contains) }
        if words.isEmpty, losesNodesOnce {
            omitted = all.filter { !Self.isInQuickPlan($0, leader: layout.leader, tenants: tenants) }
        }
        for trial in all where !unchosen.contains(trial) && !omitted.contains(trial) {
            if let same = seen[essence(of: trial)] {
                twins.append(Twin(trial: trial, same: same))
            } else {
                seen[essence(of: trial)] = trial
                trials.append(trial)
            }
        }
        guard trials.count <= Self.maxTrials else {
            throw LabError(
                "\(services.count) services need \(trials.count) trials, and the limit is \(Self.maxTrials): choose some with --only, "
                    + "such as --only \(services[0].name) or --only power,blackout")
        }
    }

    /// Each service meets a reboot, in which its tasks move or wait, and a power failure in the blackout. The leader loses power if its
    /// services have their reboot elsewhere.
    private static func isInQuickPlan(_ trial: Trial, leader: String, tenants: [String: [String]]) -> Bool {
        guard let node = trial.node else { return true }
        let elsewhere = Set(tenants.filter { $0.key != leader }.values.joined())
        return node == leader && elsewhere.isSuperset(of: tenants[leader, default: []]) ? trial.cutsPower : trial.kind == .reboot
    }
}
