import Testing

@testable import LabSurvival

struct ContainerFilesTests {
    @Test func `a data file is lost even if the successor creates it again`() {
        let files = ContainerFiles.Listing(["unused /data", "data /srv/orders.db", "7 /srv/orders.db", "8 /srv/index.html"])
        #expect(files.losses(successor: files) == ["/srv/orders.db"])
        #expect(files.unusedVolume == "/data")
    }

    @Test func `another file is lost if it differs, except in another release`() {
        let files = ContainerFiles.Listing(["1 /a", "2 /b", "3 /c"])
        #expect(files.losses(successor: .init(["1 /a", "9 /b"])) == ["/b", "/c"])
        #expect(files.losses(successor: nil) == [])
    }

    @Test func `lost files fail a trial, also on a busy host`() throws {
        let lost = TrialResult(.kill, damage: .outsideData)
        for result in [lost, lost.onBusyComputer] {
            let report = try Project(web: "init: true").report([result])
            #expect(report.exitStatus == 1)
            #expect(report.junit.contains("<failure"))
        }
    }

    @Test func `a loss counts even if its repetition has no result`() throws {
        let project = try Project(web: "init: true")
        let lost = TrialResult(.kill, damage: .lostData)
        let outcome = RoundOutcome(of: Round(lost.trial), whole: lost, survey: project.survey, options: SurvivalOptions())
        let results = outcome.addingLosses(to: [TrialResult(trial: lost.trial, error: "no room")])
        #expect(try project.report(results).exitStatus == 1)
    }
}
