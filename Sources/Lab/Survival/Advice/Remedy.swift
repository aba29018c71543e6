import LabCompose
import LabFile

/// A change to one service that may cure a symptom. Only a trial shows whether it does.
struct Remedy: Sendable, Hashable {
    let service: String
    /// The key whose line the advice names, such as `deploy.replicas`.
    let key: String
    /// The flaw, as the rest of a sentence that begins with the service's name.
    let flaw: String
    /// The change in the words of the Compose file.
    let change: String
    var override: StackOverride
    /// The label that one node needs for this change.
    var nodeLabel: String?
    /// The steps that the user has to take before deploying the change.
    private(set) var precautions: [String] = []
    /// The other services that it changes.
    var companions: [String] = []

    var services: [String] { [service] + companions }
    /// True if it only takes effect during an update or a rollback.
    var isAboutRollouts: Bool { key.contains("_config.") }

    /// Returns true if a trial may end otherwise with this change.
    func affects(_ trial: Trial) -> Bool {
        guard trial.service.map(services.contains) ?? true else { return false }
        if key.contains("restart_policy") { return trial.kind != .update && trial.kind != .rollback }
        guard isAboutRollouts else { return true }
        if trial.kind == .release || trial.changesRelease { return true }
        return !key.contains("failure") && [.update, .rollback].contains(trial.kind) && change.contains("\(trial.kind)_config")
    }

    /// Adds a precaution, which the override file shows above a key.
    fileprivate func needing(_ precaution: String, at key: String) -> Remedy {
        var remedy = self
        remedy.precautions.append(precaution)
        remedy.override.comment("BY HAND: \(precaution)", on: key, of: service)
        return remedy
    }
}

/// The remedies that fit the settings of a service. Each is nil if the service does not have its flaw, or if it would risk data.
struct Remedies {
    let service: ServiceOutline
    let survey: Survey

    /// True unless the service is shown to have no state. Two tasks at once could write to the same files, or be two databases.
    private var mayHaveState: Bool {
        !service.writablePaths.isEmpty || service.hasTmpfs || survey.withVolumes.contains(service.name)
            || !survey.speaksOnlyHTTP(service)
    }

    private func setting(_ key: String, to value: String, because flaw: String) -> Remedy {
        let short = key.trimmingPrefix("deploy.")
        let parsed: ComposeValue = Int(value) != nil || value == "true" ? .literal(value) : .text(value)
        return Remedy(
            service: service.name, key: key, flaw: flaw, change: "\(short): \(value)",
            override: StackOverride(service: service.name, [key: parsed]))
    }

    // MARK: Updates

    /// - Parameter replaces: true if the service's own check has passed a release that does not answer.
    func healthCheck(replaces: Bool = false) -> Remedy? {
        let isChecked = survey.checked.contains(service.name)
        guard replaces || !isChecked, survey.isProbed(service.name), let command = survey.checkCommands[service.name] else {
            return nil
        }
        // A server with data may need long to recover them, and a healthy task does not wait for the end of this period.
        let start = max(mayHaveState ? 600 : 0, Int((survey.startTime * (survey.isEmulated ? 3 : 1) * 1.5).seconds.rounded()))
        let settings: [String: ComposeValue] = [
            "healthcheck.test": .list([.text("CMD-SHELL"), .text(command)]),
            "healthcheck.interval": .text(survey.isEmulated ? "5s" : "2s"),
            "healthcheck.timeout": .text(survey.isEmulated ? "20s" : "5s"), "healthcheck.retries": .literal("3"),
            "healthcheck.start_period": .text("\(start)s"),
        ]
        // `docker stack deploy` would append the words of a later test to those of the first.
        let removals = ["healthcheck.test", "healthcheck.disable"].filter(service.has).map {
            StackOverride(service: service.name, [$0: .null])
        }
        return Remedy(
            service: service.name, key: "healthcheck.test",
            flaw: isChecked ? "has a health check that also passes while it does not answer" : "has no health check",
            change: "healthcheck: \(command)",
            override: StackOverride(removals + [StackOverride(service: service.name, settings)]))
    }

    /// - Parameter config: `update_config` or `rollback_config`.
    func startFirst(_ config: String) -> Remedy? {
        guard !service.rollout(config).startsFirst, !mayHaveState, !service.publishesOnHost else { return nil }
        let flaw = "is stopped before its successor starts" + (config == "rollback_config" ? " in a rollback" : "")
        return setting("deploy.\(config).order", to: "start-first", because: flaw)
    }

    /// Keeps two tasks from having the same volume.
    var oneWriter: Remedy? {
        let configs = service.configsThatStartFirst
        guard let first = configs.first else { return nil }
        return Remedy(
            service: service.name, key: "deploy.\(first).order",
            flaw: "starts its successor on the volume that it still writes to",
            change: configs.map { "\($0).order: stop-first" }.joined(separator: ", "),
            override: StackOverride(
                configs.map { StackOverride(service: service.name, ["deploy.\($0).order": .text("stop-first")]) }))
    }

    func stopFirst(_ config: String) -> Remedy? {
        guard service.rollout(config).startsFirst else { return nil }
        let event = config == "rollback_config" ? "a rollback" : "an update"
        return setting(
            "deploy.\(config).order", to: "stop-first",
            because: "starts its successor first in \(event), but no node has room for it")
    }

    func oneAtATime(_ config: String) -> Remedy? {
        guard service.rollout(config).parallelism == 0 else { return nil }
        let flaw = "replaces all its tasks at once" + (config == "rollback_config" ? " in a rollback" : "")
        return setting("deploy.\(config).parallelism", to: "1", because: flaw)
    }

    var automaticRollback: Remedy? {
        guard service["deploy.update_config.failure_action"] != "rollback" else { return nil }
        return setting(
            "deploy.update_config.failure_action", to: "rollback", because: "is not rolled back after a failed release")
    }

    var noToleratedFailures: Remedy? {
        guard service["deploy.update_config.max_failure_ratio"].flatMap(Double.init) ?? 0 > 0 else { return nil }
        var remedy = setting("deploy.update_config.max_failure_ratio", to: "0", because: "tolerates failed tasks in an update")
        // Docker's client takes a zero in a later file for a missing value.
        remedy.override = StackOverride(service: service.name, [remedy.key: .null])
        return remedy
    }

    /// A task that ignores the signal to stop is killed after its grace period.
    func initProcess(after result: TrialResult) -> Remedy? {
        let wasKilled = result.timeline.spans.contains { $0.service == service.name && $0.wasKilled }
        guard wasKilled, service.gracePeriod >= Traffic.slowness, service["init"] != "true" else {
            return nil
        }
        return setting("init", to: "true", because: "ignores the signal to stop, so the swarm waits before it kills it")
    }

    var gracePeriod: Remedy? {
        guard service.gracePeriod < Traffic.slowness else { return nil }
        return setting("stop_grace_period", to: "10s", because: "is killed before it has finished its requests")
    }

    /// Traefik asks the swarm for the addresses of tasks only every 15 seconds. The address of the service is always right.
    var virtualAddress: Remedy? {
        let owners = survey.probes.filter { $0.service == service.name }.map(\.port.owner)
        guard !service.isTraefik, let proxy = survey.services.first(where: { $0.isTraefik && owners.contains($0.fullName) }),
            !service.labels.contains(where: { $0.key.lowercased().hasSuffix(".lbswarm") && $0.value.lowercased() == "true" })
        else { return nil }
        // Traefik 3.2 has renamed the label, and refuses a service with labels of both names.
        let isOld =
            proxy["image"]?.contains(#/:v?(2|3\.[01])(\.|$)/#) == true
            || service.labels.keys.contains { $0.hasPrefix("traefik.docker.") }
        let label = "traefik.\(isOld ? "docker" : "swarm").lbswarm"
        return Remedy(
            service: service.name, key: "deploy.labels", flaw: "gets Traefik's requests at the addresses of tasks that are gone",
            change: "labels: [\(label)=true]",
            override: StackOverride(service: service.name, ["deploy.labels": .mapping([label: .text("true")])]))
    }

    // MARK: Restarts

    var alwaysRestart: Remedy? {
        guard service.restartCondition != "any" else { return nil }
        let flaw =
            service.restartCondition == "none"
            ? "is never restarted" : "is not restarted after a clean end, such as that of a shutdown"
        return setting("deploy.restart_policy.condition", to: "any", because: flaw)
    }

    var unlimitedRestarts: Remedy? {
        service.number("deploy.restart_policy.max_attempts").flatMap { limit in
            guard limit > 0 else { return nil }
            return setting(
                "deploy.restart_policy.max_attempts", to: "0", because: "is given up after \(limit.counted("restart"))")
        }
    }

    var shortDelay: Remedy? {
        guard service.restartDelay > .seconds(5) else { return nil }
        return setting(
            "deploy.restart_policy.delay", to: "2s", because: "waits \(service.restartDelay.brief) before each restart")
    }

    var secondReplica: Remedy? {
        guard !service.isGlobal, service.replicas == 1, !mayHaveState, !service.publishesOnHost, survey.isProbed(service.name)
        else {
            return nil
        }
        return setting("deploy.replicas", to: "2", because: "has only one replica")
            .needing("check that \(service.name) keeps no sessions or other state in memory", at: "deploy.replicas")
    }

    // MARK: Places

    /// Keeps the only writer of a volume on one node.
    ///
    /// - Parameter isOnlyWriter: false if another service writes to one of its volumes.
    func fixedNode(isOnlyWriter: Bool) -> Remedy? {
        guard !service.isGlobal, service.replicas == 1, isOnlyWriter else { return nil }
        let label = "data." + service.fullName
        var settings: [String: ComposeValue] = ["deploy.placement.constraints": .list([.text("node.labels.\(label) == yes")])]
        var change = "constraints: [node.labels.\(label) == yes]"
        // On one node, a successor that starts first would be a second writer.
        for config in service.configsThatStartFirst {
            settings["deploy.\(config).order"] = .text("stop-first")
            change += ", \(config).order: stop-first"
        }
        return Remedy(
            service: service.name, key: "volumes", flaw: "can move to another node, but its data cannot", change: change,
            override: StackOverride(service: service.name, settings), nodeLabel: label
        )
        .needing(
            "first label the node that has the data: docker node update --label-add \(label)=yes NODE",
            at: "deploy.placement.constraints")
    }

    /// Keeps all tasks that are meant to share a volume on one node.
    func commonNode(for volume: String) -> Remedy? {
        let users = survey.services.filter { user in user.mounts.contains { $0.source == volume } }
        let writers = users.filter { $0.writableSources.contains(volume) }
        // Servers of other protocols than HTTP may each want the files for themselves.
        guard let first = writers.first, writers.allSatisfy({ survey.isWebServer[$0.name] ?? true }),
            users.allSatisfy({ !$0.isGlobal && $0.minimalNodes == 1 && $0.pins.isEmpty })
        else { return nil }
        let label = "data.\(first.fullName.dropLast(first.name.count))\(volume.replacing(#/[^A-Za-z0-9]+/#, with: "-"))"
        let key = "deploy.placement.constraints"
        let names = users.map(\.name)
        let overrides = names.map { StackOverride(service: $0, [key: .list([.text("node.labels.\(label) == yes")])]) }
        var remedy = Remedy(
            service: first.name, key: "volumes", flaw: "shares \(volume) with tasks on other nodes, where it has other data",
            change: "constraints: [node.labels.\(label) == yes], for \(names.listed)", override: StackOverride(overrides),
            nodeLabel: label)
        remedy.companions = names.filter { $0 != first.name }
        return
            remedy
            .needing(
                "first gather the files of \(volume) on one node, and label it: docker node update --label-add \(label)=yes NODE",
                at: key
            )
            .needing("check that several tasks may use \(volume) at once", at: key)
    }

    var namedVolumes: Remedy? {
        let paths = (survey.data[service.name] ?? []).filter(\.isAnonymous).map(\.path)
        guard !paths.isEmpty, service.isGlobal || service.replicas == 1 else { return nil }
        let names = paths.map { service.name + $0.replacing(#/[^A-Za-z0-9]+/#, with: "-") }
        let mounts = zip(names, paths).map {
            ComposeValue.mapping(["type": .text("volume"), "source": .text($0), "target": .text($1)])
        }
        var settings: [String: ComposeValue] = ["volumes": .list(mounts)]
        for config in service.configsThatStartFirst {
            settings["deploy.\(config).order"] = .text("stop-first")
        }
        var override = StackOverride(service: service.name, settings)
        for name in names { override.declare(volume: name) }
        return Remedy(
            service: service.name, key: "volumes",
            flaw: "keeps \(paths.joined(separator: " and ")) in a volume without a name, which each task gets anew",
            change: "volumes: [\(zip(names, paths).map { "\($0):\($1)" }.joined(separator: ", "))]", override: override
        )
        .needing("first copy the data of the running task into the new volume, which is empty", at: "volumes")
    }

    var anyNode: Remedy? {
        guard !service.hasMounts, !mayHaveState, !service.publishesOnHost,
            service.constraints.contains(where: { $0.subject == .hostname && $0.isEqual })
        else { return nil }
        let key = "deploy.placement.constraints"
        return Remedy(
            service: service.name, key: key, flaw: "may only run on one node, although it has no data there",
            change: "no constraints",
            override: StackOverride(service: service.name, [key: .null]))
    }
}
