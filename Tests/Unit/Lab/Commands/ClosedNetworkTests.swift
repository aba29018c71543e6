import Foundation
import LabFakes
import MachineHost
import MachineModel
import Testing

@testable import LabCommands
@testable import LabCore

/// The labs whose networks are closed, and their exceptions. The tier `isolation` tests the effect.
@Suite struct ClosedNetworkTests {
    private let lab = "name: shop\nmanagers: 1\n"

    private func allowed(in fixture: CommandLineFixture) -> [String]? {
        fixture.fleet.state.withLock { $0.policies.values.first?.allowed.map(\.description) }
    }

    @Test(
        arguments: [
            ("", [], nil), ("", ["--allow", "none"], []),
            ("allow: [DB.example.com.:5432]", ["--allow", "internet"], ["db.example.com:5432", "internet"]),
            ("steps: [{deploy: compose.yaml}]", [], []), ("steps: [{deploy: compose.yaml}]", ["--allow", "ALL"], nil),
            ("allow: all", [], nil),
        ] as [(String, [String], [String]?)])
    func `the file and the option decide`(text: String, options: [String], expected: [String]?) async throws {
        let fixture = try CommandLineFixture()
        defer { fixture.end() }
        #expect(await fixture.lab(["up", try fixture.file(lab + text)] + options).status == 0)
        #expect(allowed(in: fixture) == expected)
        #expect(
            fixture.fleet.state.withLock { $0.requests.map(\.network) } == [
                expected == nil ? nil : fixture.store.machines.libvirtNames.closedNetwork(of: "shop")
            ])
    }

    @Test func `a lab keeps its option, and a test does not inherit it`() async throws {
        let fixture = try CommandLineFixture()
        defer { fixture.end() }
        #expect(await fixture.lab("up", try fixture.file(lab), "--allow", "db:5432, mail:25").status == 0)
        #expect(await fixture.lab("up", "shop").status == 0)
        #expect(allowed(in: fixture) == ["db:5432", "mail:25"])
        #expect(await fixture.lab("run", "shop", "--", "true").status == 0)
        #expect(allowed(in: fixture) == [])
    }

    @Test(
        arguments: [
            ("", [], ["internet"]), ("allow: all", [], ["internet"]), ("allow: none", [], []),
            ("allow: [host:22, 10.0.0.5:5432]", [], []),
            ("allow: [host:22, internet]", ["--allow", "db:5432"], ["internet", "db:5432"]),
        ] as [(String, [String], [String])])
    func `a third-party lesson gets at most the internet, and no logins`(text: String, options: [String], expected: [String])
        async throws
    {
        let fixture = try CommandLineFixture(FakeFleet(dockerConfiguration: TestFolder.path()))
        defer { fixture.end() }
        let steps = "steps: [{text: Pull., on: manager-1, run: docker pull registry.office.example/app}]\n"
        let outcome = await fixture.lab(["up", try fixture.file(lab + steps + text)] + options)
        #expect(allowed(in: fixture) == expected)
        #expect(outcome.output.contains("add --allow host:22") == text.contains("host:22"))
        let policy = try #require(fixture.fleet.state.withLock { $0.policies.values.first })
        #expect(policy.loginFiles.isEmpty && policy.isUntrusted == true)
        #expect(!policy.registries.contains("registry.office.example"))
    }

    @Test(arguments: [
        ("http://${machine.manager-1.ip}:8080/", [], true), ("http://10.0.0.5/", [], false),
        ("http://localhost:2375/info", [], false),
        ("http://${machine.manager-1.ip}:80@10.0.0.5/", [], false), ("http://10.0.0.5/", ["--allow", "10.0.0.5:80"], true),
    ])
    func `the host requests only the machines of a third-party lesson`(url: String, options: [String], isSent: Bool) async throws
    {
        let fixture = try CommandLineFixture(FakeFleet(onHost: { _ in .init(stdout: "\n200") }))
        defer { fixture.end() }
        let file = try fixture.file(lab + "steps: [{expect: {http: {url: '\(url)'}}}, {text: Wait., wait: 1ms}]")
        #expect(await fixture.lab(["run", file] + options).output.contains("only request its own machines") == !isSent)
        #expect(fixture.fleet.calls.contains { $0.hasPrefix("$ http") } == isSent)
    }

    @Test(arguments: [["deploy", "shop", "-c"], ["run", "shop", "--", "test", "-e"], ["exec", "shop", "--", "ls"]])
    func `nothing starts in a lab whose rules cannot be restored`(command: [String]) async throws {
        let fixture = try CommandLineFixture()
        defer { fixture.end() }
        #expect(await fixture.lab("up", try fixture.file(lab), "--allow", "none").status == 0)
        fixture.fleet.state.withLock { $0.failing = ["verify"] }
        let outcome = await fixture.lab(command + [try fixture.file("services: {web: {image: nginx}}", "compose.yaml")])
        #expect(outcome.status == 2 && outcome.errors.contains("network of lab \"shop\": no space"))
        #expect(!fixture.fleet.calls.contains { $0.hasPrefix("manager-1$") })
        #expect(await fixture.lab("status", "shop").output.contains("manager-1"))
        #expect(await fixture.lab("up", "shop", "--allow", "all").status == 0)
    }

    @Test(arguments: [
        ("db", "HOST:PORT"), ("db:0", "HOST:PORT"), ("localhost:5432", "allow host:5432"), ("db:1 accept", "HOST:PORT"),
        ("postgres://anna:secret@db:5432", "a URL cannot"), ("[::1]:80", "IPv4"),
    ])
    func `a wrong target is explained`(target: String, cause: String) async throws {
        let fixture = try CommandLineFixture()
        defer { fixture.end() }
        #expect(await fixture.lab("up", try fixture.file(lab), "--allow", target).errors.contains(cause))
        #expect(await fixture.lab("validate", try fixture.file(lab + "allow: '\(target)'")).output.contains(cause))
    }

    @Test func `a failed step names the refused servers, and not the engine's own questions`() async throws {
        let fixture = try CommandLineFixture()
        defer { fixture.end() }
        fixture.fleet.state.withLock {
            $0.refusals = [.port(host: "198.51.100.10", number: 5432), .name("mail.example.com"), .name("registry-1.docker.io")]
        }
        let junit = fixture.root.appending(path: "results.xml")
        let file = try fixture.file(lab + "allow: none\nsteps: [{on: host, run: 'false'}]")
        let expected =
            "refused connections to 198.51.100.10:5432, mail.example.com. To permit one, add --allow 198.51.100.10:5432"
        #expect(await fixture.lab("run", file, "--junit", junit.path).output.contains(expected))
        #expect(try String(contentsOf: junit, encoding: .utf8).contains(expected))
    }
}
