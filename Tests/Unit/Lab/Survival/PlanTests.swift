import LabCompose
import LabFile
import Testing

@testable import LabSurvival

@Suite struct PlanTests {
    @Test func `a single node is not cut off`() throws {
        let services = try Project(web: "init: true").services
        let layout = try Layout(for: services, managers: 1, workers: nil)
        #expect(try !TrialPlan(services: services, layout: layout, only: []).trials.contains { $0.kind == .cut })
        let error = #expect(throws: (any Error).self) { try TrialPlan(services: services, layout: layout, only: ["cut"]) }
        #expect(error.map { "\($0)" }?.contains("needs a second node") == true)
        let rest = try TrialPlan(services: services, layout: layout, only: ["cut,kill"])
        #expect(rest.trials.map(\.id) == ["kill:web"] && rest.impossibleCuts == ["cut"])
    }

    @Test func `trials that cannot differ are left out`() throws {
        let plan = try Project(web: "deploy: {replicas: 3}").plan()
        #expect(
            plan.trials.map(\.id) == [
                "update:web", "release:web", "kill:web", "power:manager-2", "drain:manager-2", "reboot:manager-2",
                "cut:manager-2",
                "power:manager-1", "reboot:manager-1", "cut:manager-1", "blackout",
            ])
        #expect(plan.twins.first { $0.trial.kind == .leader }?.same.id == "power:manager-1")
    }

    @Test func `a rollback with settings of its own is a trial`() throws {
        let project = try Project(web: "deploy: {update_config: {order: start-first}}")
        #expect(try project.plan(only: "web").trials.map(\.kind) == [.update, .release, .rollback, .kill])
    }

    @Test(arguments: ["update:web,power:web", "UPDATE:shop_web, power:manager-2", " update\tpower:Web,"])
    func `only takes kinds, services and nodes as people write them`(words: String) throws {
        #expect(try Project(web: "init: true").plan(only: words).trials.map(\.id) == ["update:web", "power:manager-2"])
    }

    @Test func `a word that chooses nothing is refused with a suggestion`() throws {
        let error = #expect(throws: LabError.self) { try Project(web: "init: true").plan(only: "updte") }
        #expect(error?.description.contains(#"did you mean "update"?"#) == true)
    }

    @Test func `the step from a former release needs its file`() throws {
        let project = try Project(web: "init: true")
        #expect(#expect(throws: LabError.self) { try project.plan(only: "upgrade") }?.description.contains("--from") == true)
        let plan = try TrialPlan(services: project.services, layout: project.layout, only: [], hasFormerRelease: true)
        #expect(plan.trials.prefix(2).map(\.id) == ["upgrade", "downgrade"])
    }

    @Test func `fifty services are refused unless some trials are chosen`() throws {
        let project = try Project("services:\n" + (1...50).map { "  s\($0): {image: busybox}\n" }.joined())
        #expect(#expect(throws: LabError.self) { try project.plan() }?.description.contains("--only") == true)
        #expect(try project.plan(only: "s7").trials.count == 3)
    }

    @Test func `constraints get the workers, names and labels that they ask for`() throws {
        let layout = try Project(
            """
            services:
              web: {image: nginx, deploy: {replicas: 2, placement: {constraints: ["node.role != manager", node.labels.tier==front]}}}
              db: {image: db, volumes: ["data:/data"], deploy: {placement: {constraints: [node.labels.disk == SSD]}}}
              mail: {image: mail, deploy: {placement: {constraints: [node.hostname == Post-1]}}}
            volumes: {data: }
            """
        ).layout
        #expect(layout.nodes.map(\.name) == ["manager-1", "manager-2", "manager-3", "worker-1", "worker-2", "post-1"])
        #expect(layout.homes == ["db": ["manager-2"], "mail": ["post-1"], "web": ["worker-1", "worker-2"]])
        #expect(layout.nodes.filter { $0.labels["disk"] == "SSD" }.map(\.name) == ["manager-2"])
    }

    @Test func `the replicas that share a volume get one labelled node, unless the user states others`() throws {
        let services = try Project(
            web: "volumes: ['data:/data'], deploy: {replicas: 2, placement: {constraints: [node.labels.a == b]}}"
        )
        .services
        func homes(_ labels: String...) throws -> [String]? {
            try Layout(for: services, managers: nil, workers: nil, labels: labels.map(NodeLabel.init)).homes["web"]
        }
        #expect(try homes() == ["manager-2"])
        #expect(try homes("manager-3:a=b", " Manager-1 : node.labels.a == b") == ["manager-3", "manager-1"])
        #expect(try homes("manager-3:a=c") == [])
        #expect(#expect(throws: LabError.self) { try homes("db-1:a=b") }?.description.contains("manager-3") == true)
    }

    @Test func `a database of a kept swarm keeps its labelled node when a service is added before it`() throws {
        func service(_ name: String) -> String {
            "  \(name): {image: db, volumes: ['\(name):/data'], deploy: {placement: {constraints: [node.labels.\(name) == yes]}}}\n"
        }
        let first = try Project("services:\n\(service("db"))volumes: {db: }").layout
        let both = try Project("services:\n\(service("cache"))\(service("db"))volumes: {db: , cache: }").services
        #expect(try Layout(for: both, managers: nil, workers: nil).homes["db"] != first.homes["db"])
        #expect(try Layout(for: both, managers: nil, workers: nil, kept: first.machines).homes["db"] == first.homes["db"])
    }

    @Test func `a change keeps the services where they were`() throws {
        let project = try Project(web: "volumes: [\"data:/data\"]")
        var (stack, layout) = (project.stack, project.layout)
        stack.apply(
            try #require(Remedies(service: project.services[0], survey: project.survey).fixedNode(isOnlyWriter: true)).override)
        layout.place(ServiceOutline.all(in: stack))
        #expect(layout.homes == project.layout.homes)
        #expect(layout.nodes.filter { !$0.labels.isEmpty }.map(\.name) == project.layout.homes["web"])
    }

    @Test func `a key has the line of the anchor or the file that sets it`() throws {
        let project = try Project(
            """
            x-deploy: &deploy
              replicas: 1
            services:
              web:
                extends: {file: base.yaml, service: base}
                deploy:
                  <<: *deploy
            """, ["base.yaml": "services:\n  base:\n    image: nginx\n    init: false\n"])
        func place(_ key: String) -> String? {
            project.stack.place(of: key, in: "web").map { "\($0.file.lastPathComponent):\($0.line)" }
        }
        #expect(place("deploy.replicas") == "compose.yaml:2")
        #expect(place("init") == "base.yaml:4")
        #expect(place("deploy.update_config.order") == "compose.yaml:6")
        #expect(place("healthcheck.test") == "compose.yaml:4")
    }
}
