import LabCompose
import Testing

@testable import LabSurvival

@Suite struct AdviceTests {
    private func symptoms(_ project: Project, _ results: [TrialResult]) -> [Symptom] {
        Symptom.ofRollouts(of: project.services[0], in: results, twins: [], survey: project.survey)
            + Symptom.ofFaults(of: project.services[0], in: results, survey: project.survey)
    }

    /// Returns the keys of the proved remedies for an update with 60 failed requests.
    private func proved(failures: @escaping (ServiceOutline) -> Int) async throws -> [String]? {
        let project = try Project(web: "deploy: {replicas: 2, update_config: {parallelism: 0}}")
        let symptom = try #require(symptoms(project, [TrialResult(.update, failed: 60)]).first)
        func run(_ changes: StackOverride) -> TrialResult {
            var stack = project.stack
            stack.apply(changes)
            return TrialResult(.update, failed: failures(ServiceOutline.all(in: stack)[0]))
        }
        var check = OverrideCheck(baseline: [symptom.before], tolerance: .seconds(5)) { _, changes in [run(changes)] }
        return try await check.check(Proposal.all(for: [symptom]) { run($1) }).proofs.first?.remedies.map(\.key).sorted()
    }

    @Test func `what does not help is not advised`() async throws {
        #expect(try await proved { _ in 45 } == nil)
        #expect(try await proved { $0.has("healthcheck") ? 0 : 60 } == ["healthcheck.test"])
    }

    @Test func `changes that only help together are advised together`() async throws {
        let keys = try await proved { $0.has("healthcheck") && $0.rollout("update_config").startsFirst ? 0 : 50 }
        #expect(keys == ["deploy.update_config.order", "healthcheck.test"])
    }

    @Test func `the symptoms of a service share their experiments`() async throws {
        let project = try Project(web: "init: true")
        var release = TrialResult(.release, failed: 90, damage: .down)
        release.timeline = .withTasks([(service: "web", isBroken: true)])
        let found = Symptom.ofRollouts(
            of: project.services[0], in: [TrialResult(.update, failed: 60), release], twins: try project.plan().twins,
            survey: project.survey)
        var tried: [Trial.Kind] = []
        let proposals = try await Proposal.all(for: found) { trial, changes in
            tried.append(trial.kind)
            var stack = project.stack
            stack.apply(changes)
            return TrialResult(trial.kind, failed: ServiceOutline.all(in: stack)[0].rollout("update_config").startsFirst ? 0 : 60)
        }
        #expect(tried == [.update, .update])
        #expect(proposals.map(\.symptom.trial.kind) == [.update, .rollback, .release])
        #expect(proposals[1].remedies.map(\.key) == ["healthcheck.test", "deploy.rollback_config.order"])
    }

    @Test(arguments: [
        ("failure_action", "release:web"), ("update_config.order", "update:web release:web"),
        ("rollback_config.order", "release:web rollback:web"),
        ("replicas", "update:web release:web rollback:web kill:web blackout"),
    ])
    func `a change is only tried where it can have an effect`(key: String, expected: String) throws {
        let project = try Project(web: "init: true")
        let remedies = Remedies(service: project.services[0], survey: project.survey)
        let all = [
            remedies.automaticRollback, remedies.startFirst("update_config"), remedies.startFirst("rollback_config"),
            remedies.secondReplica,
        ]
        let remedy = try #require(all.compactMap(\.self).first { $0.key.hasSuffix(key) })
        let trials = ["web", "db"].flatMap { name in Trial.Kind.ofServices.map { Trial(kind: $0, subject: name) } }
        #expect(
            (trials + [Trial(kind: .blackout, subject: "")]).filter(remedy.affects).map(\.id).joined(separator: " ") == expected)
    }

    @Test func `a busy computer does not prove a change by hiding that the service is down`() async throws {
        var result = TrialResult(.release, failed: 60, damage: .down)
        result.addFindings(of: TrialResult(.release, damage: .lostData))
        let symptom = try #require(symptoms(try Project(web: "init: true"), [result]).first)
        #expect(try await Proposal.all(for: [symptom]) { _, _ in result.onBusyComputer }.isEmpty)
    }

    @Test func `of two cures, the one for a key of the user is advised`() async throws {
        let keys = try await proved {
            $0.rollout("update_config").startsFirst || $0.rollout("update_config").parallelism == 1 ? 0 : 60
        }
        #expect(keys == ["deploy.update_config.parallelism"])
    }

    @Test(arguments: ["data:/data", "./files:/data", "/srv/files:/data", "/data"])
    func `no advice makes two writers`(mount: String) throws {
        let project = try Project(web: "volumes: [\"\(mount)\"], deploy: {rollback_config: {order: start-first}}")
        let results =
            [.update, .release, .kill].map { TrialResult($0, failed: 60) } + [TrialResult(.power, "manager-2", damage: .lostData)]
        var stack = project.stack
        stack.apply(StackOverride(symptoms(project, results).flatMap(\.candidates).map(\.override)))
        let changed = ServiceOutline.all(in: stack)[0]
        #expect(changed.constraints.count == 1 && changed.replicas == 1)
        #expect(!changed.rollout("update_config").startsFirst && !changed.rollout("rollback_config").startsFirst)
    }

    @Test func `an override never adds a second test to a health check`() throws {
        for (settings, needsEdit) in [("healthcheck: {test: [CMD, \"true\"]}", true), ("init: true", false)] {
            let project = try Project(web: settings)
            let remedy = Remedies(service: project.services[0], survey: project.survey).healthCheck(replaces: true)
            #expect(remedy?.override.removesKeys == needsEdit)
        }
    }

    @Test(arguments: [true, false]) func `the users of a volume move to one node, unless one may want it for itself`(
        speaksHTTP: Bool
    ) throws {
        let project = try Project(
            """
            services:
              web: {image: a, volumes: ['data:/a'], deploy: {replicas: 2}}
              worker: {image: b, volumes: ['data:/b']}
              www: {image: c, volumes: ['data:/c:ro']}
            volumes: {data: }
            """)
        var survey = project.survey
        survey.isWebServer["web"] = speaksHTTP
        var loss = TrialResult(.power, "manager-2", damage: .lostData)
        loss.damages[0].volume = "data"
        let remedies = Symptom.ofFaults(of: project.services[0], in: [loss], survey: survey).flatMap(\.candidates)
        var stack = project.stack
        stack.apply(StackOverride(remedies.map(\.override)))
        var layout = project.layout
        layout.place(ServiceOutline.all(in: stack))
        #expect((Set(layout.homes.values.joined()).count == 1) == speaksHTTP)
    }

    @Test func `mounts that are only read do not keep a service from a second replica`() throws {
        let project = try Project(web: "volumes: [\"data:/data:ro\", \"/var/run/docker.sock:/var/run/docker.sock\"]")
        #expect(symptoms(project, [TrialResult(.kill, failed: 30)]).flatMap(\.candidates).map(\.change) == ["replicas: 2"])
    }

    @Test(arguments: [
        ("'/etc/pihole:/etc/pihole'", true), ("'/tmp/uploads:/uploads'", true), ("{type: tmpfs, target: /sessions}", true),
        ("'/etc/localtime:/etc/localtime'", false), ("'/var/run/docker.sock:/var/run/docker.sock'", false),
        ("'/etc/nginx:/etc/nginx:ro'", false),
    ])
    func `a writable mount may hold state wherever it is`(mount: String, mayHaveState: Bool) throws {
        let project = try Project(web: "volumes: [\(mount)]")
        #expect((Remedies(service: project.services[0], survey: project.survey).secondReplica == nil) == mayHaveState)
    }

    @Test func `a service gets a second task only if it is shown to have no state`() throws {
        let project = try Project(web: "init: true")
        func changes(_ change: (inout Survey) -> Void) -> [String] {
            var survey = project.survey
            change(&survey)
            let remedies = Remedies(service: project.services[0], survey: survey)
            return [remedies.secondReplica, remedies.startFirst("update_config")].compactMap { $0?.change }
        }
        #expect(changes { _ in } == ["replicas: 2", "update_config.order: start-first"])
        #expect(changes { $0.isWebServer["web"] = false } == [])
        #expect(changes { $0.withVolumes = ["web"] } == [])
        #expect(changes { $0.probes[0].scheme = .tcp } == [])
        #expect(changes { $0.probes[0].port = .init(owner: "shop_front", target: 80, number: 8080) } == [])
    }

    @Test func `a change is not proved by a computer that has become quieter`() async throws {
        #expect(try await proved { _ in 5 } == nil)
    }

    @Test func `a single task with state gets no health check for an update, and init only if it was killed`() throws {
        let project = try Project(web: "volumes: [\"data:/data\"]")
        #expect(symptoms(project, [TrialResult(.update, failed: 90)]).isEmpty)
        let check = Remedies(service: project.services[0], survey: project.survey).healthCheck()
        #expect(try check?.override.text(version: nil).contains("600s") == true)
    }

    @Test(arguments: [("/etc/ssl/certs:/etc/ssl/certs", true), ("data:/data:ro", true), ("data:/data", false)])
    func `a service is bound to its data unless another one writes them`(mount: String, isBound: Bool) throws {
        let project = try Project(
            """
            services:
              web: {image: nginx, volumes: ['data:/data', '/etc/ssl/certs:/etc/ssl/certs']}
              worker: {image: nginx, volumes: ['\(mount)']}
            volumes: {data: }
            """)
        var survey = project.survey
        survey.data["web"] = [.init(path: "/data", isAnonymous: false)]
        let found = Symptom.ofFaults(of: project.services[0], in: [TrialResult(.kill, damage: .lostData)], survey: survey)
        #expect(found.flatMap(\.candidates).contains { $0.nodeLabel != nil } == isBound)
    }

    @Test func `a step by hand stands above its line in the override`() throws {
        let project = try Project(web: "volumes: [/data]")
        var survey = project.survey
        survey.data["web"] = [.init(path: "/data", isAnonymous: true)]
        let remedies = Remedies(service: project.services[0], survey: survey)
        let changes = [remedies.fixedNode(isOnlyWriter: true), remedies.namedVolumes].compactMap { $0?.override }
        let text = try StackOverride(changes).text(version: "3.8")
        #expect(text.contains(/\n {8}# BY HAND: first label.*\n {8}constraints:/), "\(text)")
        #expect(text.contains(/\n {4}# BY HAND: first copy.*\n {4}volumes:/), "\(text)")
    }
}
