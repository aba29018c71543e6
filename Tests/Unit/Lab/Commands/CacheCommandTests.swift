import Foundation
import LabFakes
import MachineHost
import Testing

@Suite struct CacheCommandTests {
    private static let lab = "name: shop\nmanagers: 1\nsetup: [{on: manager-1, run: prepare}]\n"

    private func cachingFixture() throws -> CommandLineFixture {
        let fixture = try CommandLineFixture()
        _ = FakeParking(for: fixture.fleet, store: MachineStore(root: fixture.root))
        return fixture
    }

    @Test func `an entry is listed, and removed once its lab is down`() async throws {
        let fixture = try cachingFixture()
        defer { fixture.end() }
        _ = await fixture.lab("up", try fixture.file(Self.lab))
        #expect(
            await fixture.lab("cache", "ls").output.squeezed.lines == [
                "LAB VERSIONS SIZE BUILT LAST USED", "shop 1 - AGE ago in use",
                "Last miss of shop, AGE ago: the lab had no entry",
            ])
        #expect(await fixture.lab("cache", "rm", "shop").errors.contains("Take it down first: lab down shop"))
        _ = await fixture.lab("down", "shop")
        #expect(await fixture.lab("cache", "rm", "shop", "shpo").errors.contains("\"shpo\" is not in the cache"))
        #expect(await fixture.lab("cache", "rm").status == 64)
        #expect(await fixture.lab("cache", "rm", "shop").output == "Removed 1 cache entry (0 MiB)\n")
        #expect(await fixture.lab("cache", "ls", "--format", "json").output == "[]\n")
    }

    @Test func `up reports the origin of the machines`() async throws {
        let fixture = try cachingFixture()
        defer { fixture.end() }
        let file = try fixture.file(Self.lab)
        #expect(await fixture.lab("up", file, "--format", "json").output.contains(#""origin":"new","setupSteps":1"#))
        #expect(await fixture.lab("up", file, "--format", "json").output.contains(#""origin":"running","setupSteps":0"#))
        _ = await fixture.lab("down", file)
        #expect(await fixture.lab("up", file, "--format", "json").output.contains(#""origin":"cache","setupSteps":0"#))
    }

    @Test func `the checkpoint of up saves only machines that the user may have changed`() async throws {
        let fixture = try cachingFixture()
        defer { fixture.end() }
        func saves() -> Int { fixture.fleet.calls.count { $0.hasPrefix("checkpoint ") } }
        let file = try fixture.file(Self.lab)
        _ = await fixture.lab("up", file)
        _ = await fixture.lab("down", file)
        let before = saves()
        #expect(await fixture.lab("up", file, "--checkpoint", "clean").status == 0)
        #expect(saves() == before)
        #expect(await fixture.lab("up", file, "--checkpoint", "used").status == 0)
        #expect(saves() == before + 1)
        #expect(await fixture.lab("rewind", file, "clean").status == 0)
    }
}
