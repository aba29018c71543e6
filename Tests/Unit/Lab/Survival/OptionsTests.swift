import Foundation
import LabCompose
import LabFile
import Testing

@testable import LabSurvival

@Suite struct SurvivalOptionsTests {
    private func options(_ settings: String, from given: SurvivalOptions = .init()) throws -> SurvivalOptions {
        var options = given
        try options.complete(from: Project("services: {web: {image: a}}\nx-swarmlab: \(settings)").stack)
        return options
    }

    @Test func `the command line comes before the Compose file`() throws {
        var given = SurvivalOptions()
        given.maxOutage = .seconds(1)
        let options = try options("{max_outage: 9s, request_timeout: '1,5 S', probes: ':80/a', only: [kill]}", from: given)
        #expect(options.maxOutage == .seconds(1) && options.requestTimeout == .milliseconds(1500))
        #expect(options.probes.map(\.path) == ["/a"] && options.only == ["kill"])
    }

    @Test(arguments: [
        ("{max_outtage: 5s}", "did you mean \"max_outage\""), ("{before: rm x}", "unknown key \"before\""),
        ("[a]", "must be a mapping"),
        ("{timeout: soon}", "x-swarmlab.timeout"), ("{accept: [{finding: down}]}", "has no \"reason\""),
        ("{accept: [{finding: all, reason: x}]}", "is no finding"),
        ("{accept: [{finding: down, service: db, reason: x}]}", "no service"),
        ("{accept: [{finding: down, trials: kil, reason: x}]}", "is no trial"), ("{headers: [{A: b}]}", "put it in quotes"),
    ])
    func `a mistake in the Compose file is refused`(settings: String, message: String) {
        #expect(#expect(throws: LabError.self) { try options(settings) }?.description.contains(message) == true)
    }

    @Test func `an accepted finding covers only its service and its trials`() throws {
        let project = try Project(
            "services: {web: {image: a}}\nx-swarmlab: {accept: [{finding: lost_writes, service: web, trials: kill, reason: a cache}]}"
        )
        func verdict(_ kind: Trial.Kind, _ damage: Damage.Kind) throws -> SurvivalReport.Verdict {
            var (result, report) = (TrialResult(kind, damage: damage), try project.report([]))
            result.accept(report.options.accepted)
            report.results = [result]
            #expect(!report.conclusion.contains("survives"))
            return report.verdict(of: result)
        }
        #expect(
            try [verdict(.kill, .lostWrites), verdict(.update, .lostWrites), verdict(.kill, .down)] == [
                .accepted, .failed, .failed,
            ])
    }

    @Test func `a password is sent, and never shown`() throws {
        let wish = try ProbeWish("web=https://staff:p%40ss@shop.example.com/a")
        #expect(wish.text == "web=https://shop.example.com/a" && wish.host == "shop.example.com")
        #expect(wish.login?.value == "Basic " + Data("staff:p@ss".utf8).base64EncodedString())
        #expect(throws: LabError.self) { try Header("A: b\r\nC: d") }
    }

    @Test func `an external secret gets a file or a random value, and a config needs a file`() throws {
        let project = try Project(
            """
            services: {web: {image: a, secrets: [one, two], configs: [site]}}
            secrets: {one: {external: true}, two: {external: true, name: two_v2}}
            configs: {site: {external: true}}
            """, ["given": "text"])
        let file = project.folder.appending(path: "given").path
        let supply = try ExternalSupply(
            for: [project.stack], files: [.secret: ["two_v2=\(file)"], .config: ["site=\(file)"]], isComplete: true)
        let stack = supply.applied(to: project.stack)
        #expect(stack.externalData.isEmpty && stack.attachments.values.map(\.count).sorted() == [4, 4, 32])
        #expect(try stack.text().contains("two_v2") && supply.notes.count == 1)
        for files in [[:], [ExternalData.Kind.config: ["other=\(file)"]], [.config: ["site"]], [.config: ["site=\(file)-x"]]] {
            #expect(throws: LabError.self) { try ExternalSupply(for: [project.stack], files: files, isComplete: true) }
        }
    }

    @Test(arguments: [("[]", 2), ("[{finding: inconclusive, service: db, reason: no port}]", 0)] as [(String, Int32)])
    func `a trial without a verdict passes only if that is accepted`(accepted: String, status: Int32) throws {
        let project = try Project("services: {web: {image: a}, db: {image: b}}\nx-swarmlab: {accept: \(accepted)}")
        let report = try project.report([TrialResult(.kill, "db")])
        #expect(report.exitStatus == status, "\(report.text)")
    }
}
