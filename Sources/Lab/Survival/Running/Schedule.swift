/// Arranges trials in chains. The rounds of a chain follow each other on one deployment, for as long as the stack stays whole.
struct Schedule {
    typealias Chain = [Round]

    /// As they are deployed.
    let services: [ServiceOutline]
    let survey: Survey

    /// More services at once would wait for the processors, and that would count as outage.
    private static let maxRoundSize = 4
    /// With each lost node, the tasks crowd further together, and one long chain would leave other swarms idle.
    private static let maxLostNodes = 2
    /// The kinds of trials in a chain of services. A rollback needs the update before it, and a broken release often leaves the stack
    /// broken.
    private static let stages: [[Trial.Kind]] = [[.update, .rollback], [.kill, .release]]

    /// Returns the chains of the quick plan. The short ones come last, so that all swarms finish at about the same time.
    func chains(of trials: [Trial]) -> [Chain] {
        let groups = groups(of: services.filter { service in trials.contains { $0.service == service.name } })
        let ofServices = Self.stages.flatMap { kinds in
            let chains = groups.map { group in kinds.compactMap { round(of: $0, for: group, among: trials) } }
            return chains.filter { !$0.isEmpty }.sorted { $0.count > $1.count }
        }
        let alone = trials.filter { $0.changesRelease || $0.kind == .registry }
        let ofNodes = trials.filter { $0.service == nil && !alone.contains($0) }
        return Self.chains(ofNodes: ofNodes) + alone.map { [Round($0)] } + ofServices
    }

    private func round(of kind: Trial.Kind, for group: [ServiceOutline], among trials: [Trial]) -> Round? {
        let own = trials.filter { trial in trial.kind == kind && group.contains { $0.name == trial.service } }
        return own.isEmpty ? nil : Round(own)
    }

    /// A node that has been away has no tasks left, so it appears once in a chain.
    private static func chains(ofNodes trials: [Trial]) -> [Chain] {
        var chains: [Chain] = []
        for trial in trials {
            if let index = chains.firstIndex(where: { chain in
                chain.count < maxLostNodes && !chain.contains { $0.first.subject == trial.subject }
            }) {
                chains[index].append(Round(trial))
            } else {
                chains.append([Round(trial)])
            }
        }
        return chains
    }

    /// Divides services into few groups whose members cannot hide each other's harm.
    private func groups(of subjects: [ServiceOutline]) -> [[ServiceOutline]] {
        var groups: [[ServiceOutline]] = []
        for service in subjects {
            let fitting = groups.firstIndex { group in
                group.count < Self.maxRoundSize && !group.contains { mayAffect(service, $0) || mayAffect($0, service) }
            }
            if let fitting {
                groups[fitting].append(service)
            } else {
                groups.append([service])
            }
        }
        return groups
    }

    private func mayAffect(_ service: ServiceOutline, _ other: ServiceOutline) -> Bool {
        let sharesProbe = survey.probes.contains { survey.services(behind: $0).isSuperset(of: [service.name, other.name]) }
        if sharesProbe || survey.checkNeeds[other.name]?.contains(service.name) == true { return true }
        // The trial keeps all new tasks away from the node with the data.
        if isMovedFromData(service), other.isConfined || isMovedFromData(other) { return true }
        // The restart of a client would hide that it does not connect again by itself.
        guard survey.isWebServer[service.name] == false, !service.networks.isDisjoint(with: other.networks) else { return false }
        guard let store = survey.store(service.name), let second = survey.store(other.name) else { return true }
        return store.kind == second.kind
    }

    private func isMovedFromData(_ service: ServiceOutline) -> Bool {
        !service.isGlobal && service.replicas == 1 && service.pins.isEmpty && survey.data[service.name]?.isEmpty == false
    }
}
