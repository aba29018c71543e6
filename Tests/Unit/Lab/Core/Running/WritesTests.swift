import Foundation
import LabFakes
import Testing

@testable import LabCore
@testable import LabFile

struct WritesTests {
    /// Runs steps beside a writer that appends to a file, and returns the result of the check after them.
    private func check(
        write: String = "echo $N >>numbers", read: String = "cat numbers", isLight: Bool = false, steps: [String] = [waiting]
    ) async throws -> StepResult {
        let fixture = LabFixture()
        defer { fixture.end() }
        let text =
            "name: t\nmachines: {a: manager, b: worker}\nwrites: {write: '\(write)', read: '\(read)'}\nsteps:\n"
            + (steps + ["{expect: {writes: kept}}"]).map { "  - \($0)\n" }.joined()
        _ = try await fixture.up(text)
        var lab = try fixture.workspace(text)
        lab.setLight(isLight)
        return try #require(try await ScenarioRun(lab).run(from: Arrival(method: .keep)).results.last)
    }

    private static let waiting = "{on: host, run: 'test $(wc -l <numbers) -ge 3', until: {within: 2m, every: 50ms}}"

    @Test(arguments: ["cat numbers", #"tr "\n" , <numbers"#, #"sed "s/.*/\"&\"\r/" numbers | sort -r"#])
    func `kept writes pass in any format`(read: String) async throws { #expect(try await check(read: read).verdict == .passed) }

    @Test(arguments: [
        ("echo $N >>numbers", "tail -n +2 numbers", "1 of "), ("echo $N >>numbers", "cat numbers missing", "the read has failed"),
        ("echo $N >>numbers; false | cat", "cat numbers", "an acknowledged write"),
        ("echo 1 >>numbers", "cat numbers", "are lost"),
    ])
    func `a lost write, a failed read, and no acknowledged write fail`(write: String, read: String, reason: String) async throws {
        let result = try await check(write: write, read: read)
        #expect(result.verdict.name == "failed" && result.reasons.joined().contains(reason), "\(result.reasons)")
    }

    @Test func `a write that was not acknowledged may be missing`() async throws {
        #expect(try await check(write: "[ $((N % 4)) != 0 ]; echo $N >>numbers").verdict == .passed)
    }

    @Test func `only virtual machines judge a power failure`() async throws {
        let steps = [Self.waiting, "{fault: {kill: b}}"]
        #expect(try await check(steps: steps).verdict == .passed)
        let light = try await check(isLight: true, steps: steps)
        #expect(light.verdict.name == "error" && light.reasons.joined().contains("without --light"))
    }

    @Test func `writes that begin after the fault show nothing`() async throws {
        let steps = ["{fault: {stop: b}}", "{on: host, run: touch ready}", Self.waiting]
        let result = try await check(write: "test -e ready; echo $N >>numbers", steps: steps)
        #expect(result.reasons.joined().contains("before the first fault"))
    }

    @Test(arguments: [
        ("steps: [{expect: {writes: kept}}]", "has no \"writes\""), ("writes: {write: a, read: b}", "no step checks"),
        ("writes: {write: a}\nsteps: [{expect: {writes: kept}}]", "has no \"read\""),
        ("writes: {write: a, read: b}\nsteps: [{expect: {writes: lost}}]", "can only be kept"),
        ("writes: {write: '${x}', read: b}\nsteps: [{expect: {writes: kept}}]", "${x} is unknown"),
    ])
    func `a writer and its check need each other`(text: String, message: String) {
        let (topology, diagnostics) = TopologyReader.read("name: t\nmanagers: 1\n\(text)\n")
        #expect(topology == nil && diagnostics.contains { $0.message.contains(message) }, "\(diagnostics)")
    }
}
