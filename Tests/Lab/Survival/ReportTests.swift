import Foundation
import LabCompose
import LabFile
import Testing

@testable import LabSurvival

@Suite struct SurvivalReportTests {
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
        #expect(!report.text.contains("\u{1B}") && !report.junit.contains("<script>"))
        #expect(try JSONSerialization.jsonObject(with: Data(report.json().utf8)) is [String: Any])
        let labs = try FileManager.default.contentsOfDirectory(
            at: project.folder.appending(path: "survive-labs"), includingPropertiesForKeys: nil)
        #expect(labs.count == report.results.count + 1)
        for lab in labs where lab.lastPathComponent != FindingLab.placementFile {
            #expect(try TopologyReader.read(file: lab).warnings.isEmpty)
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
}
