import Foundation
import LabFakes
import SeededRandom
import Synchronization
import Testing

@testable import LabCore
@testable import LabFile

/// The inputs of host steps, which the cache observes.
@Suite struct ObservedInputsTests {
    /// The project's directory is also the store, to which the cache would add `parked`.
    private static let files = """
        mkdir -p conf empty tests parked; outside=$PWD.outside; mkdir "$outside"
        for file in 'my file.txt' conf/a.conf one two tests/test_app.py README.md "$outside/target"; do echo 1 >"$file"; done
        echo '. ./lib.sh' >main.sh; echo : >lib.sh; echo 'N = 1' >helper.py; echo 'import helper' >tool.py
        ln -s one link; ln -s conf alias; ln -s "$outside/target" far; ln -s "$outside" away; ln -s nowhere dangling
        """

    private func makeProject() async throws -> CachedProject {
        let project = try CachedProject()
        try await project.shell(Self.files)
        return project
    }

    @Test(arguments: [
        ("cat 'my file.txt'", "echo 2 >'my file.txt'", "my file.txt"), ("cat conf/*.conf", "echo 2 >conf/a.conf", "conf/a.conf"),
        ("cat conf/*.conf", "touch conf/b.conf", "conf/"), ("ls empty", "touch empty/x", "empty/"),
        ("cat $PWD/o${X:-n}e", "echo 2 >one", "one"), ("bash main.sh", "echo true >lib.sh", "lib.sh"),
        ("cat l?nk", "ln -sf two link", "link"), ("cat al?as/a.conf", "ln -sfn empty alias; touch empty/a.conf", "alias"),
        ("cat f?r", "echo 2 >far", "target"), ("cat aw?y/t*", "echo 2 >away/target", "target"),
        ("cat dangling || :", "ln -sf two dangling", "dangling"), ("test ! -f flag || :", "touch flag", "flag"),
        ("test -x one || :", "chmod +x one", "one"),
        ("for f in conf/*; do test -s $f || :; done", ": >conf/a.conf", "conf/a.conf"),
        ("echo made >output", "rm output", "output"), ("mkdir -p new/deep; echo 1 >new/deep/f", "rm -r new", "new"),
        ("n=local; test ! -f empty/$n.env || :", "touch empty/local.env", "empty/"),
        ("n=local; test ! -f $n.env || :", "touch local.env", "./"),
        ("true", "mkdir group_vars", "group_vars"), ("cat conf/a.conf", "mkdir conf/vars", "conf/"),
    ])
    func `an edit of what a step has used is a miss that names it`(step: String, edit: String, name: String) async throws {
        let project = try await makeProject()
        try project.setUp(with: step)
        try await project.cycle()
        #expect(try await project.cycle().setupSteps == 0, "\(project.said)")
        try await project.shell(edit)
        #expect(try await project.up().setupSteps == 1)
        #expect(project.said.contains(name))
    }

    @Test func `a module of Python counts although only its bytecode is opened`() async throws {
        let project = try await makeProject()
        try await project.shell("env -u PYTHONDONTWRITEBYTECODE /usr/bin/python3 tool.py; test -d __pycache__")
        try project.setUp(with: "python3 tool.py")
        try await project.cycle()
        #expect(try await project.cycle().setupSteps == 0)
        try project.write("helper.py", "N = 22")
        #expect(try await project.up().setupSteps == 1)
    }

    @Test(arguments: [
        "echo 2 >README.md", "echo 2 >tests/test_app.py", "touch tests/test_new.py results.xml", "touch conf/a.conf lib.sh",
        "mkdir .pytest_cache",
    ])
    func `other edits of the project are hits`(edit: String) async throws {
        let project = try await makeProject()
        try project.setUp(with: "bash main.sh; cat conf/*.conf; echo one >>log", "echo two >>log; cat log")
        try await project.cycle()
        try await project.shell(edit)
        #expect(try await project.up().setupSteps == 0, "\(project.said)")
    }

    @Test func `the project is the Git work tree around the lab file`() async throws {
        let project = try await makeProject()
        try project.setUp(with: "cat ../one")
        try await project.shell("mkdir .git lab")
        let lab = try project.workspace(in: "lab")
        _ = try await LabBuilder(lab).reach(.start).summary
        try await project.down()
        try project.write("one", "2")
        #expect(try await LabBuilder(lab).reach(.start).summary.setupSteps == 1)
    }

    @Test(arguments: [
        ("n=$(cat one); echo $((n + 1)) >one", "one has changed while it ran"),
        ("ls conf; mktemp -p conf", "conf/ has changed while it ran"),
    ])
    func `a step whose input changes after the read is not cached`(step: String, reason: String) async throws {
        let project = try await makeProject()
        try project.setUp(with: step)
        try await project.cycle()
        #expect(project.said.contains("cannot keep step 1 of the set-up, because \(reason)"))
        #expect(try await project.up().setupSteps == 1)
    }

    @Test func `a watch that has lost events says so`() async throws {
        let project = try await makeProject()
        let limit = try #require(Int(String(contentsOfFile: "/proc/sys/fs/inotify/max_queued_events", encoding: .utf8).trimmed))
        let watch = try FileWatch([project.fixture.root.path])
        // Nothing reads the queue yet.
        for _ in 0..<limit { close(open(project.fixture.root.path + "/one", O_RDONLY)) }
        #expect(await watch.record {}.hasOverflowed)
    }

    @Test(arguments: [("UNMENTIONED", true), ("PATH", true), ("TERM", false), ("TMUX_PANE", false)])
    func `every variable counts, except those of the terminal`(name: String, isMiss: Bool) async throws {
        let project = try CachedProject()
        try project.setUp(with: "true")
        try await project.cycle()
        project.set(name, to: "/bin:/usr/bin")
        #expect(try await project.up().setupSteps == (isMiss ? 1 : 0))
        #expect(project.said.contains("the variable \(name) has changed") == isMiss)
    }

    @Test func `a running lab is outdated only by what its set-up is known to use`() async throws {
        let project = try await makeProject()
        try project.write("lib.sh", "echo $REGION")
        try project.setUp(with: "bash main.sh; ls")
        project.set("REGION", to: "north")
        try await project.up()
        project.set("VIRTUAL_ENV", to: "/venv")
        try project.write("results.xml", "")
        #expect(try await project.up().isNothing)
        project.set("REGION", to: nil)
        let error = await #expect(throws: LabError.self) { try await project.up() }
        #expect(error?.description.contains("the variable REGION has changed") == true)
    }

    @Test(arguments: [
        ("touch .env.local", true), ("echo true >.ci/step.sh", true), ("touch conf/b.conf", true),
        ("touch conf/.a.conf.swp conf/a.conf~", false),
        ("touch tools/lint.py", false),
    ])
    func `an edit outdates a running lab only if the set-up would notice it`(edit: String, isOutdated: Bool) async throws {
        let project = try await makeProject()
        try await project.shell(
            "mkdir tools .ci; touch .ci/step.sh; mv tool.py helper.py tools; echo '[ ! -f .env.local ] || . ./.env.local' >lib.sh"
        )
        try project.setUp(with: "bash main.sh; bash .ci/step.sh; cat conf/*.conf; python3 tools/tool.py")
        try await project.up()
        try await project.shell(edit)
        #expect(await ((try? project.up()) == nil) == isOutdated)
    }

    @Test func `a commit in a linked Git work tree is a miss`() async throws {
        let project = try CachedProject()
        try project.setUp(with: "git rev-parse HEAD; git status --short")
        let commit = "git -c user.name=a -c user.email=a@example.org commit --quiet --allow-empty --message one"
        try await project.shell(
            "git init --quiet $PWD.outside; cd $PWD.outside; \(commit); git worktree add --quiet $OLDPWD/tree")
        let lab = try project.workspace(in: "tree")
        for expected in [1, 0, 1] {
            #expect(try await LabBuilder(lab).reach(.start).summary.setupSteps == expected, "\(project.said)")
            try await project.down()
            if expected == 0 { try await project.shell("cd tree; \(commit)") }
        }
    }

    @Test func `a source that cannot be read does not cost a running lab its volumes`() async throws {
        let project = try CachedProject()
        try await project.up()
        try await project.shell("mv roles elsewhere")
        let error = try #require(await #expect(throws: LabError.self) { try await project.up() })
        #expect(error.description.contains("roles does not exist") && !error.description.contains("--recreate"))
    }

    @Test func `the group of a machine counts`() async throws {
        let project = try CachedProject()
        let machines = "groups: {db: {}, web: {}}\nmachines: {a: {role: manager, group: db}}"
        try project.write("x.yaml", "name: shop\n\(machines)\nsetup: [{on: host, run: 'true', sources: []}]")
        try await project.cycle()
        try project.edit("x.yaml", "group: db", "group: web")
        #expect(try await project.up().setupSteps == 1)
        #expect(project.said.contains("the inventory has changed"))
    }

    @Test func `the steps get the current PATH with the set-up's additions`() async throws {
        let project = try CachedProject()
        try project.setUp(with: "export PATH='/my tools':$PATH:/last")
        try await project.up()
        project.set("PATH", to: "/v2:/usr/bin:/bin")
        let variables = try await HostSession(of: project.workspace(), content: nil).variables(with: project.fixture.fleet)
        #expect(variables["PATH"] == "/my tools:/v2:/usr/bin:/bin:/last")
    }

    @Test func `a value that matched a secret is not rewritten with the next one`() async throws {
        let project = try CachedProject()
        try project.write(
            "x.yaml", "name: shop\nmanagers: 1\nsetup: [{on: manager-1, run: 'ordinary:16', capture: {image: '(.+)'}}]")
        setenv("CACHE_TEST_PASSWORD", "ordinary", 1)
        defer { unsetenv("CACHE_TEST_PASSWORD") }
        try await project.cycle()
        #expect(try await project.cycle().setupSteps == 0)
        setenv("CACHE_TEST_PASSWORD", "made-up-42", 1)
        try await project.up()
        #expect(try project.workspace().values(at: nil)["image"] == "ordinary:16")
    }

    @Test func `after random edits, the cache gives the same result as a fresh build`() async throws {
        var random = SeededRandom(seed: Seeds.first)
        let cached = try await RandomProject()
        let fresh = try await RandomProject()
        var history: [String] = []
        var hits = 0
        for _ in 1...25 {
            let edit = RandomProject.randomEdit(using: &random)
            history.append("\(edit)")
            try await cached.apply(edit)
            try await fresh.apply(edit)
            let outcome = try await cached.result(isFresh: false)
            let expected = try await fresh.result(isFresh: true)
            try #require(outcome.values == expected.values, "SEED=\(Seeds.first), after \(history)")
            if outcome.isHit { hits += 1 }
        }
        #expect(hits > 0, "SEED=\(Seeds.first): a cache that always misses proves nothing")
    }
}
