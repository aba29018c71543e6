import LabFile

/// The harm that the lives of tasks show.
extension TrialResult {
    /// - Parameter services: as they were deployed.
    func diagnoses(of services: [ServiceOutline], in round: Round, survey: Survey) -> [Damage] {
        services.flatMap { service in
            let spans = timeline.spans.filter { $0.service == service.name && !$0.isBroken }
            let isSubject = round.services.contains(service.name)
            return [
                isSubject || trial.changesRelease ? sharedVolume(of: service, survey: survey) : nil,
                isSubject && trial.kind == .update ? kills(of: service, among: spans) : nil,
                (isSubject ? nil : dependentChecks(of: service, among: spans, survey: survey))
                    ?? failedChecks(of: service, among: spans),
                missingImage(of: service, among: spans),
            ].compactMap(\.self)
        }
    }

    /// Finds a task that has started on the volume of one that was still running.
    private func sharedVolume(of service: ServiceOutline, survey: Survey) -> Damage? {
        // Replicas of any other program than a database are meant to share their volume.
        let isDatabase =
            survey.servers[service.name]?.database != nil || survey.data[service.name]?.contains(where: \.hasSQLite) == true
        guard trial.kind != .kill, service.replicas == 1 || isDatabase,
            service.rollout(trial.kind == .rollback ? "rollback_config" : "update_config").startsFirst,
            let mount = survey.data[service.name]?.first(where: {
                // Logs and caches are made to be shared, or to be lost.
                $0.isWritten && !$0.isAnonymous && !$0.path.contains(#/\/(logs?|cache|tmp)(\/|$)/#)
            })
        else { return nil }
        let spans = timeline.spans.filter { $0.service == service.name }
        let homes = spans.filter { $0.created < 0 }.compactMap(\.node)
        guard let node = spans.filter({ $0.created >= 0 }).compactMap(\.node).first(where: homes.contains) else { return nil }
        return Damage(
            kind: .sharedVolume, service: service.name, text: "two tasks of \(service.name) had \(mount.path) at once on \(node)")
    }

    private func kills(of service: ServiceOutline, among spans: [Timeline.Span]) -> Damage? {
        guard spans.contains(where: { $0.created < 0 && $0.wasKilled && $0.error == nil }) else { return nil }
        return Damage(
            kind: .killed, service: service.name,
            text: "\(service.name) was killed after its grace period of \(service.gracePeriod.brief)")
    }

    private func failedChecks(of service: ServiceOutline, among spans: [Timeline.Span]) -> Damage? {
        let count = spans.count(where: \.wasUnhealthy)
        guard count > 0 else { return nil }
        return Damage(
            kind: .unhealthy, service: service.name, text: "the health check of \(service.name) stopped \(count.counted("task"))")
    }

    private func dependentChecks(of service: ServiceOutline, among spans: [Timeline.Span], survey: Survey) -> Damage? {
        let unhealthy = spans.filter { $0.created < 0 && $0.wasUnhealthy }
        guard let first = unhealthy.compactMap(\.ended).min() else { return nil }
        let away = Set(timeline.spans.filter { $0.service != service.name && $0.ended ?? .infinity < first }.map(\.service))
        let culprits = survey.checkNeeds[service.name].map(away.intersection) ?? away.filter(timeline.hasGap)
        guard !culprits.isEmpty else { return nil }
        let absence = "\(culprits.sorted().listed) \(culprits.count == 1 ? "was" : "were") away"
        return Damage(
            kind: .unhealthy, service: service.name,
            text: "\(unhealthy.count.counted("task")) of \(service.name) turned unhealthy while \(absence)", isDependent: true)
    }

    private func missingImage(of service: ServiceOutline, among spans: [Timeline.Span]) -> Damage? {
        guard let node = spans.first(where: { $0.error?.contains("No such image") == true })?.node else { return nil }
        return Damage(
            kind: .missingImage, service: service.name, text: "\(service.name) cannot start on \(node), which lacks its image")
    }
}
