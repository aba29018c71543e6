import Foundation
import LabCompose
import LabCore
import LabFile
import Testing

@testable import LabSurvival

@Suite struct SurvivalReportTests {
    @Test func `a repetition without a result does not hide the others`() throws {
        let result = TrialResult.worst(of: [TrialResult(.kill), TrialResult(.kill).onBusyComputer, TrialResult(.kill)])
        let report = try Project(web: "init: true").report([result])
        #expect(report.exitStatus == 2)
        for text in [report.text, try report.json()] {
            #expect(text.contains("2 runs, of which 0 failed, and 1 more had no result"))
        }
    }

    @Test func `an outage only fails with a limit, and lost data always do`() throws {
        let project = try Project(web: "init: true")
        let outage = [TrialResult(.update, failed: 30)]
        #expect(try project.report(outage).exitStatus == 0)
        #expect(try project.report(outage, maxOutage: .seconds(6)).exitStatus == 0)
        #expect(try project.report(outage, maxOutage: .seconds(5)).exitStatus == 1)
        #expect(try project.report([TrialResult(.blackout, "", failed: 90)], maxOutage: .seconds(5)).exitStatus == 0)
        #expect(try project.report([TrialResult(.kill, damage: .lostData)]).exitStatus == 1)
        #expect(try project.report([TrialResult(trial: Trial(kind: .kill, subject: "web"), error: "no room")]).exitStatus == 2)
    }

    @Test func `a service without a probe never survives`() throws {
        let project = try Project("services: {db: {image: db}}")
        let results = [TrialResult(trial: Trial(kind: .update, subject: "db"))]
        let report = try project.report(results)
        #expect(report.verdict(of: results[0]) == .unknown && !report.conclusion.contains("survive"))
        #expect(report.junit.contains(#"skipped="1""#))
        #expect(try project.report(results, maxOutage: .seconds(5)).exitStatus == 1)
    }

    /// Returns a report in which each kind of trial has failed, with advice.
    private func failedReport(_ project: Project, text: String = "harm") throws -> SurvivalReport {
        var results = try project.plan().trials.map { TrialResult($0.kind, $0.subject, failed: 30, damage: .down, text: text) }
        results[0].timeline.note(action: text, at: 1)
        var report = try project.report(results, maxOutage: .seconds(1))
        report.proofs = Symptom.ofRollouts(of: project.services[0], in: results, twins: [], survey: project.survey).map {
            Proof(symptom: $0, remedies: $0.candidates, after: TrialResult($0.trial.kind))
        }
        return report
    }

    @Test func `messages of services stay text`() throws {
        let project = try Project(web: "init: true")
        let report = try failedReport(project, text: "<script>\"\u{1B}[2J\nsteps: ${x}")
        _ = try ReportFiles(in: project.folder, inputs: [project.file]).write(report)
        let page = try String(contentsOf: project.folder.appending(path: "survive.html"), encoding: .utf8)
        #expect(page.contains("&lt;script&gt;") && !page.contains("<script>"))
        #expect(!report.text.contains("\u{1B}") && !report.junit.contains("<script>") && !report.markdown.contains("<script>"))
        #expect(try JSONSerialization.jsonObject(with: Data(report.json().utf8)) is [String: Any])
    }

    @Test(arguments: ["order", "tests", "failure", "survive", "class", "rollback"])
    func `a password that is an ordinary word changes no report`(word: String) throws {
        let project = try Project("services: {web: {image: nginx, environment: [DB_PASSWORD]}}", [".env": "DB_PASSWORD=\(word)"])
        let report = try failedReport(project)
        _ = try ReportFiles(in: project.folder, inputs: []).write(report)
        let files = try ["survive.html", "survive.override.yaml"].map {
            try String(contentsOf: project.folder.appending(path: $0), encoding: .utf8)
        }
        for text in files + [report.text, report.markdown, report.junit, try report.json()] {
            #expect(!text.contains("PASSWORD"))
        }
    }

    @Test func `no report shows a strong password`() throws {
        let project = try Project(web: "environment: {DB_PASSWORD: 'c4nary<&\"_*'}")
        let report = try failedReport(project, text: "login with c4nary<&\"_* failed")
        _ = try ReportFiles(in: project.folder, inputs: []).write(report)
        let page = try String(contentsOf: project.folder.appending(path: "survive.html"), encoding: .utf8)
        for text in [page, report.text, report.markdown, report.junit, try report.json()] {
            #expect(text.contains("PASSWORD") && !text.contains("c4nary"))
        }
    }

    @Test func `files of the user, and an override that is an input, stay as they are`() throws {
        let project = try Project("services: {web: {image: nginx}}", ["survive.html": "mine"])
        let report = try failedReport(project)
        func write(inputs: [String]) throws -> String {
            try ReportFiles(in: project.folder, inputs: inputs.map { project.folder.appending(path: $0) }).write(report).joined()
        }
        #expect(try write(inputs: []).contains("survive-2.html"))
        #expect(try write(inputs: []).contains("survive-2.html"))
        #expect(try write(inputs: ["survive-2.override.yaml"]).contains("survive-3.override.yaml"))
        #expect(try String(contentsOf: project.folder.appending(path: "survive.html"), encoding: .utf8) == "mine")
    }

    @Test(arguments: [("3.9", "3.9", false), ("3", "3", false), ("3.3", "3.8", true)])
    func `the override has a version that Docker accepts`(own: String, written: String, isMentioned: Bool) throws {
        let project = try Project("version: \"\(own)\"\nservices: {web: {image: nginx}}")
        let lines = try ReportFiles(in: project.folder, inputs: []).write(failedReport(project))
        let override = project.folder.appending(path: "survive.override.yaml")
        let stack = try Stack([project.file, override], environment: [:])
        #expect(stack.version == written && ServiceOutline.all(in: stack)[0]["deploy.update_config.failure_action"] == "rollback")
        #expect(lines.joined().contains("First change") == isMentioned)
    }

    @Test func `a trial survives only if all its services were asked`() throws {
        let project = try Project("services: {web: {image: a}, db: {image: b}}")
        func verdict(_ kind: Trial.Kind, _ subject: String, limit: Duration? = nil, _ change: (inout Survey) -> Void) throws
            -> String
        {
            var survey = project.survey
            change(&survey)
            return try project.report([], maxOutage: limit, survey: survey).verdict(of: TrialResult(kind, subject)).rawValue
        }
        #expect(try verdict(.blackout, "") { _ in } == "unknown")
        #expect(try verdict(.blackout, "") { $0.insidePorts["db"] = 1 } == "survived")
        #expect(try verdict(.kill, "db") { ($0.insidePorts["db"], $0.unwritable["db"]) = (1, "wrong password") } == "unknown")
        #expect(try verdict(.kill, "db", limit: .seconds(5)) { $0.insidePorts["db"] = 1 } == "unknown")
        #expect(try verdict(.kill, "db", limit: .seconds(5)) { $0.probes[0].needs = ["db"] } == "survived")
    }

    @Test func `a busy computer gives no result, unless data are lost`() throws {
        let project = try Project(web: "init: true")
        func status(_ damage: Damage.Kind?, load: Double) throws -> Int32 {
            var result = TrialResult(.kill, failed: 90, damage: damage)
            result.record(load: load)
            let report = try project.report([result], maxOutage: .seconds(5))
            #expect(report.text.contains("too busy") == result.isBusy)
            return report.exitStatus
        }
        #expect(
            try [status(nil, load: 1), status(nil, load: 20), status(.down, load: 20), status(.lostWrites, load: 20)] == [
                1, 2, 2, 1,
            ])
        #expect(HostLoad.parse("cpu  1\ncpu0 1\ncpu1 1\nprocs_running 41\n") == 20)
    }

    @Test func `repeated runs report the worst one, and the writes of all`() {
        var (good, bad) = (TrialResult(.kill, failed: 50), TrialResult(.kill, damage: .lostWrites))
        (good.writes, bad.writes) = (["web": .init(acknowledged: 10, lost: 0)], ["web": .init(acknowledged: 5, lost: 2)])
        let worst = TrialResult.worst(of: [good, bad, good])
        #expect(worst.hasFailed && worst.writes["web"] == .init(acknowledged: 25, lost: 2))
        #expect(worst.remarks == ["the worst of 3 runs, of which 1 failed"])
        (bad.accepted, bad.damages) = (bad.damages, [])
        #expect(TrialResult.worst(of: [good, bad]).accepted == bad.accepted)
    }

    @Test func `a run with failed requests is worse than one without, also if it has no outage`() {
        var slow = TrialResult(.update)
        slow.tally.failed = 2
        #expect(TrialResult.worst(of: [TrialResult(.update), slow, TrialResult(.update)]).tally.failed == 2)
    }

    @Test func `advice is only called harmless where both trials have a result`() throws {
        var report = try failedReport(try Project(web: "init: true"))
        report.resultsWithAdvice = report.results
        #expect(report.adviceSummary?.contains("None is worse") == true)
        report.results[0].error = "busy"
        #expect(report.adviceSummary?.contains("may do harm in update:web") == true)
    }

    @Test func `the report names what advice costs`() throws {
        let project = try Project(web: "init: true")
        func summary(_ before: TrialResult, _ after: TrialResult, maxOutage: Duration? = nil) throws -> String {
            var report = try project.report([before, after], maxOutage: maxOutage)
            (report.proofs, report.results, report.resultsWithAdvice) = (try failedReport(project).proofs, [before], [after])
            return try #require(report.adviceSummary).split(separator: ". ").dropFirst().joined(separator: ". ")
        }
        #expect(
            try summary(TrialResult(.update, damage: .sharedVolume), TrialResult(.rollback, failed: 30))
                == "They have a cost: the outage of rollback:web grows from 0 s to 6.0 s. These still fail: update:web")
        let (short, longer) = (TrialResult(.kill, failed: 20), TrialResult(.kill, failed: 30))
        #expect(try summary(short, longer) == "None is worse than before")
        #expect(try summary(short, longer, maxOutage: .seconds(5)).hasSuffix("6.0 s, past --max-outage. These fail: kill:web"))
        #expect(try summary(short, TrialResult(.kill, damage: .down)) == "These fail: kill:web")
        var pinned = TrialResult(.drain, "manager-2", damage: .waiting)
        pinned.back = .withNode
        #expect(
            try summary(TrialResult(.drain, "manager-2", damage: .lostData), pinned)
                == "They have a cost: drain:manager-2 now waits for the node")
        var other = pinned
        other.damages = [Damage(kind: .waiting, service: "db", text: "")]
        #expect(try summary(other, pinned) == "They have a cost: web now waits for the node in drain:manager-2")
        var silent = pinned
        silent.outage = .withNode
        #expect(try summary(pinned, silent) == "They have a cost: the outage of drain:manager-2 now lasts while it is away")
        var elsewhere = TrialResult(.kill)
        elsewhere.outage = .after(.seconds(9))
        #expect(try summary(elsewhere, longer) == "They have a cost: the outage of web in kill:web grows from 0 s to 6.0 s")
    }

    @Test(arguments: [true, false]) func `a read-only database passes only as a replica`(isReplica: Bool) throws {
        let project = try Project(web: "init: true")
        var survey = project.survey
        survey.data["web"] = [.init(path: "/data", isAnonymous: true, isWritten: true)]
        survey.add(readOnly: .init(service: "web", fullName: "shop_web", kind: .redis, port: 6379), isReplica: isReplica)
        let result = TrialResult(.kill)
        #expect(try project.report([result], survey: survey).verdict(of: result) == (isReplica ? .survived : .unknown))
        #expect(survey.data["web"]?.isEmpty == isReplica)
    }

    @Test func `the report says what was not tried, and why red bars are no failure`() throws {
        let project = try Project(web: "init: true")
        let report = try project.report([TrialResult(.update, failed: 90)])
        let page = HTMLReport(report: report, style: "", overrideFile: nil).text
        for text in [report.text, report.markdown, page] {
            #expect(
                text.contains("No node has failed") && text.contains("The longest has lasted") && text.contains("compose.yaml"))
        }
        #expect(page.contains("no --max-outage is set"))
    }
}
