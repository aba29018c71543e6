import Testing

@testable import LabSurvival

@Suite struct CauseTests {
    private func result(_ kind: Trial.Kind, _ subject: String, _ damages: Damage...) -> TrialResult {
        var result = TrialResult(kind, subject)
        result.damages = damages
        return result
    }

    @Test func `all harm to a volume has one card, which opens each form of the report`() throws {
        let project = try Project(
            """
            services:
              web: {image: a, volumes: ['uploads:/a'], deploy: {replicas: 2}}
              worker: {image: b, volumes: ['uploads:/b']}
            volumes: {uploads: }
            """)
        func loss(_ service: String) -> Damage { Damage(kind: .lostData, service: service, text: "gone", volume: "uploads") }
        let report = try project.report([
            result(.update, "web", Damage(kind: .killed, service: "web", text: "killed"), loss("web")),
            result(.kill, "worker", loss("worker")),
        ])
        #expect(report.causes.map { "\($0.kind) \($0.subject) \($0.trials.count)" } == ["lostVolume uploads 2", "killed web 1"])
        #expect(report.text.hasPrefix("FAIL  ") && report.cards[0].location.hasSuffix("compose.yaml:2"))
        for text in [report.text, report.markdown, HTMLReport(report: report, style: "", overrideFile: nil).text] {
            #expect(
                try #require(text.firstRange(of: "same volume")).lowerBound
                    < #require(text.firstRange(of: "back after")).lowerBound)
        }
    }

    @Test func `a setting that loses writes by chance is a cause in each run`() throws {
        let project = try Project(web: "init: true")
        var survey = project.survey
        survey.stores = [.init(service: "web", fullName: "shop_web", kind: .redis, port: 6379, lateSync: "appendonly=no")]
        for damage in [nil, Damage.Kind.lostWrites] {
            let report = try project.report([TrialResult(.kill, damage: damage)], survey: survey)
            #expect(report.causes.map(\.kind) == [.lostWrites] && report.causes[0].isFatal == (damage != nil))
            #expect(report.text.contains("--appendfsync always"))
        }
    }

    @Test func `writes that went with their volume have no card of their own`() throws {
        let damages = [Damage.Kind.lostData, .lostWrites].map { Damage(kind: $0, service: "web", text: "gone") }
        let report = try Project(web: "init: true").report([result(.kill, "web", damages[0], damages[1])])
        #expect(report.causes.map(\.kind) == [.lostVolume])
    }

    @Test func `writers are counted apart`() throws {
        let project = try Project(web: "init: true")
        var survey = project.survey
        survey.stores = [.init(service: "web", fullName: "shop_web", kind: .redis, port: 6379)]
        var result = TrialResult(.kill)
        result.writes = ["web": .init(acknowledged: 600, lost: 0), "": .init(acknowledged: 32, lost: 6)]
        #expect(try project.report([result], survey: survey).figures(of: result).last == "--write 6 of 32")
    }
}
