import Checkout
import Foundation
import LabFakes
import Testing

@testable import LabFile

struct FaultTests {
    static let now = Date(timeIntervalSince1970: 1000)
    static let addresses = ["a": "10.0.0.1", "b": "10.0.0.2", "c": "10.0.0.3"]

    static func fault(_ verb: Fault.Verb, _ machines: [String], _ settings: [Fault.Setting: String] = [:]) throws -> Fault {
        var fault = try Fault(verb, machines, settings)
        fault.others = (settings[.from] ?? settings[.to])?.split(separator: ",").map(String.init) ?? []
        return fault
    }

    static func plan(_ machine: String, _ faults: Fault...) -> FaultPlan {
        let entries = faults.map { ActiveFault(fault: $0, end: now + $0.time.seconds) }
        return FaultPlan(of: machine, faults: entries, machines: ["a", "b", "c"], addresses: addresses, now: now)
    }

    // MARK: Settings

    struct Example: Sendable {
        var verb: Fault.Verb
        var settings: [Fault.Setting: String]
        var text: String
        var setting: Fault.Setting?

        init(_ verb: Fault.Verb, _ settings: [Fault.Setting: String], _ text: String, _ setting: Fault.Setting? = nil) {
            (self.verb, self.settings, self.text, self.setting) = (verb, settings, text, setting)
        }
    }

    static let examples = [
        Example(.cut, [.to: "b,c"], "cut a --to b,c"),
        Example(
            .slow, [.delay: "100ms", .jitter: "2ms", .loss: "0.5%", .rate: "1.5MBit"],
            "slow a --delay 100ms --jitter 2ms --loss 0.5% --rate 1.5mbit"),
        Example(.slow, [.disk: "500K"], "slow a --disk 500k"),
        Example(.clock, [.ahead: "90d"], "clock a --ahead 90d"),
        Example(.clock, [.behind: "1m30s"], "clock a --behind 90s"),
        Example(.block, [.port: "4789/UDP"], "block a --port 4789/udp"), Example(.mtu, [.size: "1400"], "mtu a --size 1400"),
        Example(.pause, [.process: "swarmd"], "pause a --process swarmd"),
    ]

    @Test(arguments: examples) func `settings are shown as they are written`(example: Example) throws {
        #expect(try Self.fault(example.verb, ["a"], example.settings).description == example.text)
    }

    static let mistakes = [
        Example(.kill, [.delay: "1s"], "belongs to \"slow\"", .delay),
        Example(.slow, [:], "needs"), Example(.clock, [:], "needs"), Example(.restore, [:], "needs"),
        Example(.slow, [.delay: "1m"], "at most 10s", .delay),
        Example(.slow, [.delay: "1ms", .jitter: "2ms"], "exceed", .jitter),
        Example(.slow, [.loss: "5"], "percentage", .loss), Example(.slow, [.loss: "101%"], "percentage", .loss),
        Example(.slow, [.loss: "nan%"], "percentage", .loss), Example(.slow, [.rate: "1M"], "10mbit", .rate),
        Example(.slow, [.disk: "0k"], "10M", .disk), Example(.cut, [.time: "2h"], "at most 1h", .time),
        Example(.cut, [.from: "b", .to: "c"], "excludes", .to), Example(.clock, [.ahead: "99999d"], "90d", .ahead),
        Example(.block, [:], "needs"), Example(.block, [.port: "1; flush ruleset"], "a port", .port),
        Example(.block, [.port: "65536"], "a port", .port), Example(.mtu, [.size: "20"], "between", .size),
        Example(.pause, [.process: "a; reboot"], "name", .process), Example(.pause, [.process: "sshd"], "lab needs", .process),
    ]

    @Test(arguments: mistakes) func `wrong settings are explained`(example: Example) throws {
        let mistake = try #require(throws: Fault.Mistake.self) { try Self.fault(example.verb, ["a"], example.settings) }
        #expect(mistake.setting == example.setting)
        #expect(mistake.reason.contains(example.text), "\(mistake.reason)")
    }

    // MARK: Plans

    @Test func `both ends drop the packets of a cut connection`() throws {
        let cut = try Self.fault(.cut, ["a"], [.from: "b", .time: "90s"])
        #expect(Self.plan("a", cut).lostTo == ["10.0.0.2": 90])
        #expect(Self.plan("b", cut).lostFrom == ["10.0.0.1": 90])
        #expect(Self.plan("c", cut).lostTo.isEmpty)
        let oneWay = try Self.fault(.cut, ["a"], [.to: "b"])
        #expect(Self.plan("a", oneWay).lostTo.keys.sorted() == ["10.0.0.2"])
        #expect(Self.plan("a", oneWay).lostFrom.isEmpty)
        #expect(Self.plan("b", oneWay).lostFrom.keys.sorted() == ["10.0.0.1"])
        #expect(Self.plan("b", oneWay).lostTo.isEmpty)
    }

    @Test func `machines that are cut off together reach each other, unless all are cut off`() throws {
        let (two, all) = (try Self.fault(.cut, ["a", "b"]), try Self.fault(.cut, ["a", "b", "c"]))
        #expect(Self.plan("a", two).lostTo.keys.sorted() == ["10.0.0.3"])
        #expect(Self.plan("a", all).lostTo.count == 2)
    }

    @Test func `faults add up until each of them ends`() throws {
        let far = try Self.fault(.slow, ["a"], [.delay: "100ms", .loss: "50%", .rate: "2mbit", .time: "60s"])
        let near = try Self.fault(.slow, ["a"], [.from: "b", .delay: "20ms", .loss: "50%", .rate: "1mbit", .time: "30s"])
        let full = try Self.fault(.fill, ["a"], [.time: "90s"])
        let plan = Self.plan("a", far, near, full)
        #expect(plan.states.map(\.end) == [30, 60, 90])
        let both = try #require(plan.states[0].state.links["10.0.0.2"])
        #expect(both.delay == .milliseconds(120))
        #expect(both.loss == 75)
        #expect(both.rate == 1_000_000)
        #expect(plan.states[1].state.links["10.0.0.2"] == far.link)
        #expect(plan.states[2].state.links.isEmpty)
        #expect(plan.states.map(\.state.isDiskFull) == [true, true, true])
        // The other end has no full disk, and only the slow connection.
        #expect(Self.plan("c", far, near, full).states.map(\.end) == [60])
    }

    @Test func `the program of a machine is valid`() async throws {
        let faults = [
            try Self.fault(.cut, ["a"], [.to: "b"]), try Self.fault(.slow, ["a"], [.delay: "10ms", .disk: "1M", .time: "60s"]),
            try Self.fault(.clock, ["a"], [.behind: "1h"]), try Self.fault(.pause, ["a"], [.process: "docker"]),
        ]
        // Prints the state after 59 and 60 seconds.
        let program = FaultProgram.text(
            Self.plan("a", faults[0], faults[1], faults[2], faults[3]),
            call: #"for now in 59 60; do echo "$(value rate $now),$(value clock $now),$(value paused $now)"; done"#)
        let result = try await FakeFleet.bash(program, FileManager.default.temporaryDirectory, .init(), nil)
        let output = String(decoding: result.standardOutput, as: UTF8.self)
        #expect(output == "1048576,-3600,docker\n,-3600,docker\n", "\(result.errorText)")
        #expect(program.contains("netem limit 100000 delay 10000us"))
    }

    // MARK: The stored form

    @Test func `faults of a former release are read, and written as they were`() throws {
        let stored = try Data(contentsOf: Checkout.file("Tests/Unit/Lab/File/Recorded/483fc378.faults.json"))
        let faults = try JSONDecoder().decode([ActiveFault].self, from: stored)
        #expect(
            faults.map(\.fault.description) == [
                "cut a --to b", "slow a --from b --delay 100ms --jitter 20ms --loss 5% --rate 1mbit --disk 10m", "fill b",
                "clock b --behind 90d", "pause b --process containerd",
            ])
        func text(_ json: Data) throws -> Data {
            try JSONSerialization.data(withJSONObject: JSONSerialization.jsonObject(with: json), options: .sortedKeys)
        }
        #expect(try text(JSONEncoder().encode(faults)) == text(stored))
    }

    @Test(arguments: examples) func `a stored fault is the same afterwards`(example: Example) throws {
        let fault = try Self.fault(example.verb, ["a"], example.settings)
        #expect(try JSONDecoder().decode(Fault.self, from: JSONEncoder().encode(fault)) == fault)
    }

    /// The compiler cannot see into the scripts.
    @Test func `the program has a function for each part and each need`() async throws {
        let faults =
            try Self.examples.map { try Self.fault($0.verb, ["a"], $0.settings) } + [
                Self.fault(.fill, ["a"]), Self.fault(.stall, ["a"]),
            ]
        #expect(Set(faults.map(\.verb)) == Set(Fault.Verb.allCases.filter(\.lasts)), "each lasting kind needs an example")
        let checks = faults.flatMap { FaultProgram.needs($0, on: "a") }.map { "check_\($0.prefix { $0 != ":" })" }
        let parts = FaultProgram.parts.map { part in
            switch part {
            case .state(let name, _): "set_\(name)"
            case .plan(let name, _): "begin_\(name)"
            }
        }
        let program = FaultProgram.text(nil, call: "compgen -A function")
        let functions = try await FakeFleet.bash(program, FileManager.default.temporaryDirectory, .init(), nil).text.nonEmptyLines
        #expect(Set(checks + parts).subtracting(functions) == [])
    }
}

extension Fault {
    fileprivate var link: LinkQuality? { (kind as? SlowFault)?.link }
}
