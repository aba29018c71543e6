import Foundation
import NFTables
import TestRequirements
import Testing

/// Runs `nft` and `iptables` in temporary network namespaces.
@Suite(.needsRoot)
struct NFTCommandTests {
    private let nft = NFTCommand(FilterProgram(["unshare", "--net", "nft"]))

    private func table(_ rule: FilterText) -> Table {
        var table = Table(name: "lab")
        table.chains = [Chain("first", hook: "filter hook input priority filter", rules: [rule])]
        return table
    }

    @Test func `a valid script is applied`() async throws {
        let listing = "/tmp/nft-\(UUID())"
        defer { unlink(listing) }
        let nft = NFTCommand(FilterProgram(["unshare", "--net", "sh", "-c", #"nft "$@" && nft list ruleset >"$0""#, listing]))
        let script = table("tcp dport 80 accept").script
        try await nft.check(script)
        #expect(try String(contentsOfFile: listing, encoding: .utf8) == "")
        try await nft.apply(script)
        #expect(try String(contentsOfFile: listing, encoding: .utf8).contains("tcp dport 80 accept"))
        try await nft.put(Table(name: "lab"))
        #expect(try !String(contentsOfFile: listing, encoding: .utf8).contains("accept"))
    }

    @Test func `a refused script reports nft's message`() async throws {
        let error = await #expect(throws: NFTablesError.self) { try await nft.apply(table("no such thing").script) }
        #expect(error?.message.contains("syntax error") == true)
        #expect(error?.description.hasPrefix("unshare --net nft -f -: ") == true)
    }

    @Test func `a long refused script reports nft's message`() async throws {
        let error = await #expect(throws: NFTablesError.self) {
            try await nft.apply("no such thing\n" + String(repeating: "# nothing\n", count: 100_000))
        }
        #expect(error?.message.contains("syntax error") == true)
    }

    /// Returns an `nft` that first applies another script.
    private func nft(after script: String) -> NFTCommand {
        NFTCommand(FilterProgram(["unshare", "--net", "sh", "-c", #"printf %s "$0" | nft -f - && exec nft "$@""#, script]))
    }

    @Test(arguments: [
        "", "flush ruleset\n", "delete table inet lab\n", "flush table inet lab\n", "flush chain inet lab one\n",
        "delete element inet lab hosts { 10.0.0.2 }\n", "flush set inet lab nets\n", "delete chain inet lab two\n",
    ])
    func `missing rules and elements are detected`(removal: String) async throws {
        var table = table("tcp dport 80 accept")
        table.chains[0].rules += ["tcp dport { 1, 2 } counter accept", "numgen inc mod 2 vmap { 0 : goto one, 1 : goto one }"]
        table.chains.insert(Chain("one", comment: "1", rules: ["accept"]), at: 0)
        table.chains.insert(Chain("two", rules: []), at: 0)
        table.sets = [
            NamedSet("hosts", type: "ipv4_addr", elements: ["10.0.0.1", "10.0.0.2"]),
            NamedSet("ports", type: "inet_service : verdict", elements: ["80 : goto one"]),
            NamedSet("nets", type: "ipv4_addr", isInterval: true, elements: ["10.0.0.0/24", "10.0.1.0/24"]),
        ]
        #expect(await nft(after: table.script + removal).holds(table) == removal.isEmpty)
        #expect(await nft(after: table.script + removal).holds(Table(name: "lab")))
    }

    @Test func `additional rules and elements are accepted`() async throws {
        var table = table("accept")
        table.sets = [NamedSet("hosts", type: "ipv4_addr", elements: [])]
        let more = "add rule inet lab first drop\nadd element inet lab hosts { 10.0.0.1 }\nadd chain inet lab other\n"
        #expect(await nft(after: table.script + more).holds(table))
    }

    @Test func `a failing nft means that the table is missing`() async {
        #expect(await !NFTCommand(FilterProgram(["false"])).holds(table("accept")))
    }

    @Test func `a missing program is reported`() async throws {
        let error = await #expect(throws: NFTablesError.self) { try await FilterProgram(["no-such-program"]).run([]) }
        #expect(error?.message == "program not found: install no-such-program")
    }

    @Test func `a program that ignores its input still reports errors`() async throws {
        signal(SIGPIPE, SIG_IGN)  // as swarmd does
        let rules = String(repeating: "rule\n", count: 50_000)
        for _ in 1...50 {
            let outcome = try await FilterProgram(["sh", "-c", "echo no >&2; exit 3"]).run([], input: rules)
            #expect(outcome.status == 3 && outcome.errorText == "no\n")
        }
    }

    @Test func `a program is stopped after the timeout`() async throws {
        let program = FilterProgram(["sleep"], timeLimit: .milliseconds(50))
        let error = await #expect(throws: NFTablesError.self) { try await program.run(["60"]) }
        #expect(error?.message.contains("timed out after") == true)
    }
}
