import Foundation
import LabFakes
import SeededRandom
import Synchronization

@testable import LabCore

/// A project whose set-up captures everything that it reads, in as many ways as scripts do.
struct RandomProject {
    enum Edit {
        case command(String)
        case variable(String, String?)
    }

    private let project: CachedProject

    private static let lab = #"""
        name: shop
        orchestrator: swarmd
        variables: {colour: c0}
        groups: {g0: {}, g1: {}, g2: {}}
        machines: {a: {role: manager, group: g0}}
        strict: false
        setup:
          - {on: a, run: "paint ${colour}", capture: {painted: "(.+)"}}
          - on: host
            sources: []
            run: echo $(cat conf/*.conf 'my file' link; ls data; grep -o "'g.'" "$ANSIBLE_INVENTORY") end
            capture: {files: "(.+)"}
          - on: host
            sources: []
            run: bash scripts/main.sh >generated; export PATH=/tools:$PATH FROM_SETUP=$(printenv | grep ^APP_ | sort | xargs)
          - {on: host, sources: [], run: "echo $(cat generated) ${painted}", capture: {scripts: "(.+)"}}

        """#

    private static let files = [
        "conf/a.conf", "conf/b.conf", "conf/notes", "my file", "data/x", "data/y", "scripts/part", "flag", "override", "t0", "t1",
        "t2",
        "README.md", "tests/test_app.py",
    ]

    init() async throws {
        project = try CachedProject()
        try project.write("x.yaml", Self.lab)
        try project.write("scripts/main.sh", #"cat "${0%/*}"/pa?t; [ -s flag ] && echo flag; cat override; cat "$CHOSEN"; true"#)
        try await project.shell("mkdir conf data tests; echo 0 | tee conf/a.conf t0 t1; ln -s t0 link")
    }

    static func randomEdit(using random: inout SeededRandom) -> Edit {
        let number = Int.random(in: 0...2, using: &random)
        let file = "'\(files.randomElement(using: &random) ?? "")'"
        let variable = ["APP_MODE", "APP_REGION", "TERM"].randomElement(using: &random) ?? ""
        let edits: [Edit] = [
            .command("echo \(number) >\(file)"), .command("echo \(number) >>\(file)"), .command(": >\(file)"),
            .command("rm -f \(file)"),
            .command("echo \(number) >new && mv new \(file)"), .command("ln -sf t\(number) link"), .command("rm -f generated"),
            .command("true"), .command("sed -i 's/colour: c./colour: c\(number)/' x.yaml"),
            .command("sed -i 's/group: g./group: g\(number)/' x.yaml"),
            .command("sed -i 's/^orchestrator: .*/orchestrator: \(number == 0 ? "swarmd" : "engine")/' x.yaml"),
            .variable(variable, "\(number)"), .variable(variable, nil), .variable("CHOSEN", "t\(number)"),
            .variable("PATH", "/v\(number):/usr/bin:/bin"),
        ]
        return edits[Int.random(in: edits.indices, using: &random)]
    }

    func apply(_ edit: Edit) async throws {
        switch edit {
        case .command(let command): try await project.shell(command)
        case .variable(let name, let value): project.set(name, to: value)
        }
    }

    /// Brings the lab up and down, and returns what a test would have seen.
    func result(isFresh: Bool) async throws -> (values: [String: String], isHit: Bool) {
        let summary = try await project.up(isFresh: isFresh)
        let lab = try project.workspace()
        var values = lab.values(at: nil)
        let shell = try await HostSession(of: lab, content: nil).variables(with: lab.fleet)
        for name in ["PATH", "FROM_SETUP", "MACHINE_ORCHESTRATOR"] { values[name] = shell[name] }
        values["generated"] = try? String(contentsOf: project.fixture.root.appending(path: "generated"), encoding: .utf8)
        try await project.down()
        return (values, summary.isFromCache && summary.setupSteps == 0)
    }
}
