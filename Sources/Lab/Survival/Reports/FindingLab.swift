import Foundation
import LabCompose
import LabFile
import Processes
import Yams

/// A lab file that repeats one trial with ordinary steps. It fails as long as the stack has the flaw.
struct FindingLab {
    private typealias Step = KeyValuePairs<String, Node>

    let trial: Trial
    private let result: TrialResult
    private let report: SurvivalReport
    private let folder: URL
    /// The share of the trial's failed requests that may fail; nil if the finding is not about requests.
    private let tolerance: Double?

    /// The Compose file beside the labs that puts the tasks where they were in the trials.
    static let placementFile = "placement.yaml"

    /// Returns a lab for each trial that has failed or has led to advice, if steps can show its finding.
    static func all(in report: SurvivalReport, folder: URL) -> [FindingLab] {
        let twins = report.proofs.map(\.symptom).filter { $0.trial != $0.before.trial }.map { ($0.trial, $0.before) }
        return (report.results.map { ($0.trial, $0) } + twins).compactMap { trial, result in
            let proofs = report.proofs.filter { $0.symptom.trial == trial && !$0.symptom.kinds.contains(.sharedVolume) }
            let isShown = result.damages.contains { [.down, .lostData].contains($0.kind) } || report.exceedsLimit(result)
            guard !trial.changesRelease, !proofs.isEmpty || isShown && report.verdict(of: result) == .failed else { return nil }
            var tolerance: Double? =
                proofs.contains { $0.symptom.countsRequests && $0.symptom.damages(in: result).isEmpty } ? 0.4 : nil
            if let limit = report.maxOutage, report.exceedsLimit(result), result.tally.outage > .zero {
                tolerance = min(tolerance ?? 1, limit / result.tally.outage, 0.9)
            }
            return FindingLab(trial: trial, result: result, report: report, folder: folder, tolerance: tolerance)
        }
    }

    var name: String { String(trial.id.lowercased().replacing(#/[^a-z0-9]+/#, with: "-").prefix(50)) + suffix }

    /// Keeps the labs of services apart whose names only differ in case or punctuation.
    private var suffix: String {
        guard trial.subject.wholeMatch(of: #/[a-z0-9-]{0,40}/#) == nil else { return "" }
        return "-\((report.survey.services.map(\.name) + report.layout.nodes.map(\.name)).firstIndex(of: trial.subject) ?? 0)"
    }

    func placement() throws -> String {
        let override = StackOverride([report.layout.override, ProbeSearch.directPorts(for: ServiceOutline.all(in: report.stack))])
        let comments = [ReportFiles.signature, "Lets the services begin on the same nodes as in the trials."]
        return ReportFiles.comment(comments) + (override == StackOverride() ? "services: {}\n" : try override.text(version: nil))
    }

    func text() throws -> String {
        let (layout, topology) = (report.layout, report.topology)
        let machines = layout.nodes.map { node in
            // The labels of the advice are there, too, so that the override file can be tried.
            let advised = report.advice.filter { layout.homes[$0.remedy.service]?.first == node.name }.compactMap(
                \.remedy.nodeLabel)
            let labels = layout.labels(of: node, isOpen: false).merging(advised.map { ($0, "yes") }) { $1 }.sorted {
                $0.key < $1.key
            }
            return (
                Node(node.name),
                Self.flow(["role": Node(node.role), "labels": Node(labels.map { (Node($0.key), Self.text($0.value)) })])
            )
        }
        let engine: [(Node, Node)] =
            topology.engine.map { [(Node("defaults"), Self.flow(["engine": Self.flow(["version": Self.text($0.argument)])]))] }
            ?? []
        let head: [(Node, Node)] = [
            ("name", Node(name)), ("orchestrator", Node(topology.orchestrator.rawValue)),
            ("faithful", Node("\(topology.isFaithful)")),
        ]
        let steps = (preparation + event + checks).map { Node($0.map { (Node($0.key), $0.value) }) }
        let comments =
            [ReportFiles.signature, "", "Repeats \"\(trial.title)\", and fails as long as the stack has the flaw:"]
            + (report.comments(on: result) + ["\(result.tally.failed) requests failed"]).map { "  " + $0 }
            + ["To try a change, add its file to those of the first step."]
        let allowed: [(Node, Node)] =
            report.allowed.isEmpty ? [] : [(Node("allow"), Node(report.allowed.map { Self.text($0.description) }))]
        let root = Node(head + allowed + engine + [("machines", Node(machines)), ("steps", Node(steps))])
        return ReportFiles.comment(comments.map(report.secrets.masking))
            + (try Yams.serialize(node: root, width: -1, allowUnicode: true))
    }

    // MARK: Steps

    private var services: [ServiceOutline] { report.survey.services }
    private var service: ServiceOutline? { services.first { $0.name == trial.service } }
    private var limit: Node { report.survey.isEmulated ? "5m" : "1m" }

    /// A manager that the trial leaves alone, if there is one.
    private var manager: Node {
        Node((report.layout.nodes.first { $0.isManager && $0.name != trial.node } ?? report.layout.nodes[0]).name)
    }

    /// The volumes whose data were lost.
    private var lost: [(service: ServiceOutline, path: String)] {
        services.filter { service in result.damages.contains { $0.kind == .lostData && $0.service == service.name } }
            .flatMap { service in (report.survey.data[service.name] ?? []).map { (service, $0.path) } }
    }

    private var preparation: [Step] {
        let files = report.files.map { $0.path(from: folder) } + [Self.placementFile]
        let labels = report.layout.labels(of: .init(name: "", isManager: false), isOpen: true).keys.sorted().map {
            "--label-add \($0)=yes"
        }
        var steps: [Step] = report.options.supply.entries.map { entry in
            let source =
                entry.file.map { "cat \(ShellWord.quote(URL(filePath: $0).path(from: folder)))" }
                ?? "printf %s $RANDOM$RANDOM$RANDOM"
            let creation = ShellWord.quote("docker \(entry.data.kind) create \(ShellWord.quote(entry.data.name)) -")
            return [
                "name": Self.text("create the \(entry.data.kind) \(entry.data.name)"), "on": "host",
                "run": Self.script("\(source) | docker-machine ssh \(report.layout.leader) \(creation)"),
            ]
        }
        if let script = report.options.storage.script {
            steps += report.layout.nodes.map {
                ["name": Self.text("create the directories of \($0.name)"), "on": Node($0.name), "run": Self.script(script)]
            }
        }
        steps += [
            [
                "name": "deploy the stack",
                "deploy": Self.flow(["files": Node(files.map(Self.text)), "name": Self.text(report.stack.name)]),
            ],
            [
                "name": "let the tasks move to any node", "on": manager,
                "run": Self.script(
                    "for node in $(docker node ls -q); do docker node update \(labels.joined(separator: " ")) $node; done"),
            ],
        ]
        if trial.kind == .rollback, let service {
            steps += [["name": "update", "on": manager, "run": Self.script(service.updateCommand)], update(is: "completed")]
        }
        if let node = result.pausedNode {
            steps.append([
                "name": "let the next task begin elsewhere, as it may", "on": manager,
                "run": Self.script(Trial.command(setting: node, to: .pause)),
            ])
        }
        steps += lost.map { service, path in
            let marking = VolumeMarkers.writing(".marker-$task", to: path, of: "$container", syncs: !report.topology.isLight)
            return [
                "name": Self.text("mark \(path) of \(service.name)"), "on": manager,
                "run": Self.script(Self.forEachTask(of: service, marking)),
            ]
        }
        return steps + (tolerance == nil ? [] : [watch])
    }

    /// Returns a command for a manager that runs another one on the node of each task. `task` is the name that its successors share.
    private static func forEachTask(of service: ServiceOutline, first: Bool = false, _ command: String) -> String {
        """
        docker service ps --filter desired-state=running --format '{{.Name}} {{.Node}} {{.ID}}' \(ShellWord.quote(service.fullName)) |
        \(first ? "sort | head -n 1 | " : "")while read -r task node id; do
            container=$(docker inspect --format '{{.Status.ContainerStatus.ContainerID}}' "$id")
            ssh "$node" "task=$task container=$container bash" <<'END' || exit
        \(command)
        END
        done
        """
    }

    /// The probe and the kind of client with the most failures.
    private var witness: (probe: Probe, client: Request.Client, failures: Int)? {
        let client: Request.Client = result.tally.outage > .zero ? .new : .slow
        return report.survey.probes.enumerated().map { index, probe in
            (probe, client, result.requests.count { $0.probe == index && $0.client == client && $0.failure != nil })
        }.max { $0.2 < $1.2 }
    }

    private var watch: Step {
        guard let (probe, client, _) = witness else { return ["wait": "1s"] }
        let homes = report.layout.homes[services.first { $0.fullName == probe.port.owner }?.name ?? ""] ?? []
        let entrance = (probe.port.isOnHost ? homes : []) + report.layout.nodes.map(\.name)
        let format = "{{range .Endpoint.Ports}}{{if eq .TargetPort \(probe.port.target)}}{{println .PublishedPort}}{{end}}{{end}}"
        let inspection = "docker service inspect --format '\(format)' \(ShellWord.quote(probe.port.owner))"
        let port =
            probe.port.isDynamic
            ? "$(docker-machine ssh \(report.layout.leader) \(ShellWord.quote(inspection)) | head -n 1)" : "\(probe.port.number)"
        let site = probe.host.map(ShellWord.quote) ?? "\"$address\""
        let isPathSecret = report.secrets.masking(probe.path) != probe.path
        var rest = isPathSecret ? #""$PROBE_PATH" "# : ShellWord.quote(probe.path) + " "
        rest += ShellWord.quote(all: [
            probe.acceptsNotFound ? "5.." : "5..|404", "\(Int(report.survey.requestTimeout.seconds.rounded(.up)))",
        ])
        // Other headers may be passwords, and the file may end up among the artifacts of a job.
        let secrets = probe.headers.filter { $0 != .forwardedHTTPS }.map {
            ($0.name, "HEADER_" + $0.name.uppercased().replacing("-", with: "_"))
        }
        if probe.headers.contains(.forwardedHTTPS) { rest += " 'X-Forwarded-Proto: https'" }
        rest += secrets.map { " \"\($0): $\($1)\"" }.joined()
        var demands = secrets.map { "[ -n \"$\($1)\" ] || { echo 'set \($1) to the value of the header \($0)'; exit 1; }\n" }
            .joined()
        if isPathSecret {
            demands += "[ -n \"$PROBE_PATH\" ] || { echo 'set PROBE_PATH to the path and query of the probe'; exit 1; }\n"
        }
        if client == .slow, probe.scheme == .https {
            demands += "command -v openssl >/dev/null || { echo 'install openssl, which sends the slow requests'; exit 1; }\n"
        }
        let command = """
            \(demands)\(ShellScript(PackageResources.ask_sh).text)
            address=$(docker-machine ip \(entrance.first { $0 != trial.node } ?? entrance[0])) port=\(port) failures=$(mktemp)
            # The requests end with the file, with the machines, or after 15 minutes.
            while [ -e "$failures" ] && [ -d "$MACHINE_STORAGE_PATH/machines/\(report.layout.leader)" ] && [ $SECONDS -lt 900 ]; do
                ask \(client.rawValue) \(probe.scheme.rawValue) "$address" "$port" \(site) \(rest) &
                sleep \((client == .slow ? Traffic.slowInterval : Traffic.interval).seconds)
            done >"$failures" 2>/dev/null </dev/null &
            sleep 2
            """
        return ["name": Self.text("begin to ask \(probe.service)"), "on": "host", "run": Self.script(command)]
    }

    private func update(is states: String) -> Step {
        let command = "docker service inspect --format '{{.UpdateStatus.State}}' \(ShellWord.quote(service?.fullName ?? ""))"
        return [
            "name": Self.text("the update's state is \(states.replacing("|", with: " or "))"), "on": manager,
            "run": Self.script(command), "until": "5m",
            "expect": Self.flow(["stdout": Self.flow(["pattern": Self.text("^(\(states))$")])]),
        ]
    }

    private var event: [Step] {
        let title = Self.text(trial.title)
        if let service {
            switch trial.kind {
            case .kill:
                let kill: Step = [
                    "name": title, "on": manager,
                    "run": Self.script(Self.forEachTask(of: service, first: true, "docker kill $container")),
                ]
                return Array(repeating: [kill, ["wait": "2s"], running], count: service.kills).flatMap(\.self).dropLast()
            case .release:
                return [
                    [
                        "name": title, "on": manager,
                        "run": Self.script(service.breakCommand(isProbed: report.survey.isProbed(service.name))),
                    ],
                    update(is: "completed|paused|rollback_completed|rollback_paused"),
                    [
                        "name": "the swarm has rolled it back", "on": manager,
                        "run": Self.script(
                            "docker service inspect --format '{{.UpdateStatus.State}}' \(ShellWord.quote(service.fullName))"),
                        "expect": Self.flow(["stdout": Self.flow(["contains": "rollback_completed"])]),
                    ],
                ]
            case .rollback:
                return [
                    ["name": title, "on": manager, "run": Self.script(service.rollbackCommand)], update(is: "rollback_completed"),
                ]
            default: return [["name": title, "on": manager, "run": Self.script(service.updateCommand)]]
            }
        }
        let node = trial.node.map { Node($0) } ?? "all"
        let away = Node("\(max(15, Int(result.duration.seconds / 2)))s")
        let (leave, comeBack): (Step, Step) =
            switch trial.kind {
            case .drain:
                (
                    [
                        "name": title, "on": manager,
                        "run": Self.script(Trial.command(setting: trial.subject, to: .drain)),
                    ],
                    [
                        "name": "it returns", "on": manager,
                        "run": Self.script(Trial.command(setting: trial.subject, to: .active)),
                    ]
                )
            case .cut:
                (["name": title, "fault": Self.flow(["cut": node])], ["name": "it returns", "fault": Self.flow(["heal": node])])
            default:
                (
                    ["name": title, "fault": Self.flow([trial.kind == .reboot ? "stop" : "kill": node])],
                    ["name": "power on", "fault": Self.flow(["start": node])]
                )
            }
        guard trial.kind != .blackout else {
            let resumed: [Step] =
                result.pausedNode.map {
                    [
                        [
                            "name": "the paused node takes tasks again", "on": manager,
                            "run": Self.script(Trial.command(setting: $0, to: .active)), "until": limit,
                        ]
                    ]
                } ?? []
            return [leave, comeBack, ["wait": "20s"]] + resumed
        }
        let noticed: Step = [
            "name": "the swarm notices it", "on": manager,
            "run": Self.script("docker node inspect --format '{{.Status.State}}' \(trial.subject)"),
            "until": "5m", "expect": Self.flow(["stdout": Self.flow(["contains": "down"])]),
        ]
        let isNoticed = trial.kind != .drain && trial.keepsQuorum(of: report.layout.nodes.filter(\.isManager).map(\.name))
        // A service that is bound to the node has to come back without it.
        let staysAway = report.proofs.contains { $0.symptom.trial == trial && $0.symptom.kinds.contains(.waiting) }
        return [leave] + (isNoticed ? [noticed] : []) + [["wait": away]] + (staysAway ? [running] : [])
            + [comeBack]
    }

    /// Counts the running tasks, because a task that has ended with status 0 may pass for a finished one.
    private var running: Step {
        let counts = services.filter { !$0.isGlobal || trial.node == nil }.map { service in
            ShellWord.quote(
                "\(service.fullName):\(service.isGlobal ? report.layout.homes[service.name]?.count ?? 0 : service.replicas)")
        }
        let command = """
            for wanted in \(counts.joined(separator: " ")); do
                running=$(docker service ps --filter desired-state=running --format '{{.CurrentState}}' "${wanted%:*}" | grep -c ^Running)
                [ "$running" -ge "${wanted#*:}" ] || { docker service ps "${wanted%:*}"; exit 1; }
            done
            """
        return ["name": "all tasks run", "on": manager, "run": Self.script(command), "until": limit]
    }

    private var checks: [Step] {
        var steps: [Step] =
            trial.kind == .update
            ? [
                [
                    "name": "the update ends", "expect": Self.flow(["services": Self.text(service?.fullName ?? "")]),
                    "timeout": limit,
                ]
            ] : []
        steps.append(running)
        steps += lost.map { service, path in
            let search = "docker cp $container:\(ShellWord.quote(path))/.marker-$task - >/dev/null"
            return [
                "name": Self.text("\(service.name) still has its data in \(path)"), "on": manager,
                "run": Self.script(Self.forEachTask(of: service, search)),
            ]
        }
        guard let tolerance, let witness else { return steps }
        let allowed = Int(Double(witness.failures) * tolerance)
        let count: Step = [
            "name": Self.text("at most \(allowed) requests have failed"), "on": "host",
            "run": Self.script("sleep 6; cat \"$failures\"; rm \"$failures\""),
            "expect": Self.flow(["stdout": Self.flow(["lines": Self.flow(["atMost": Node("\(allowed)")])])]),
        ]
        return steps + [count]
    }

    // MARK: YAML

    /// Returns a text in which the lab finds no variables.
    private static func text(_ text: String) -> Node { Node(text.replacing("${", with: "$${"), Tag(.str), .doubleQuoted) }

    private static func script(_ text: String) -> Node {
        Node(text.trimmed.replacing("${", with: "$${") + "\n", Tag(.str), .literal)
    }

    private static func flow(_ pairs: Step) -> Node { Node(pairs.map { (Node($0.key), $0.value) }, .implicit, .flow) }
}
