import Foundation
import LabFakes
import Testing

@testable import LabCore
@testable import LabFile

@Suite struct ForeignLessonTests {
    /// Writes files and reads them as a lesson.
    private func read(_ files: [String: String], _ name: String = "") throws -> Topology {
        let folder = TestFolder.path().appending(path: "2017-01-24-My_Lesson")
        defer { try? FileManager.default.removeItem(at: folder.deletingLastPathComponent()) }
        for (name, text) in files {
            let file = folder.appending(path: name)
            try FileManager.default.createDirectory(at: file.deletingLastPathComponent(), withIntermediateDirectories: true)
            try Data(text.utf8).write(to: file)
        }
        return try TopologyReader.read(file: name.isEmpty ? folder : folder.appending(path: name)).topology
    }

    private func commands(_ topology: Topology) -> [[TypedCommand]] {
        topology.steps.compactMap { if case .type(let commands) = $0.action { commands } else { nil } }
    }

    private let index = """
        {"title": "Web", "details": {
          "intro": {"text": "intro.md", "background": "setup.sh"},
          "steps": [{"title": "One", "text": "one.md", "verify": "one.sh"}]},
         "backend": {"imageid": "docker-swarm"}}
        """

    @Test(arguments: ["\n", "\r\n"]) func `a scenario becomes a lesson`(lineEnd: String) throws {
        let files = [
            "index.json": index, "intro.md": "Welcome", "setup.sh": "echo ${HOME}", "one.sh": "docker ps",
            "one.md": """
            Start it: `docker swarm init`{{execute}}
            ```
            An example of its output
            ```
            Then:
            ```
            echo ${HOME}
            ls
            ```{{execute HOST2}}
            See [the page]({{TRAFFIC_HOST1_80}}).
            """,
        ].mapValues { $0.replacing("\n", with: lineEnd) }
        let topology = try read(files)
        #expect(topology.name == "my-lesson" && topology.usesRoot)
        #expect(topology.machines.map(\.name) == ["host01", "host02"])
        var background = TypedCommand("echo $${HOME}", on: .machine("host01"))
        background.patience = .seconds(20)
        #expect(
            commands(topology) == [
                [background],
                [.init("docker swarm init", on: .machine("host01")), .init("echo $${HOME}\nls", on: .machine("host02"))],
            ])
        let exercise = try #require(topology.steps.last?.exercise)
        #expect(exercise.text["en"].contains("[the page](http://${machine.host01.ip}:80)"))
        #expect(exercise.checks.map(\.probe.action) == [.type([.init("docker ps", on: .machine("host01"))])])
    }

    @Test func `a scenario gets the port and the marks of its platform`() throws {
        let text = "- ```docker -H [[HOST_IP]]:2345 info```{{execute HOST2}}\n- `ls`{{execute}}\n"
        let topology = try read(["index.json": index, "intro.md": "\n", "setup.sh": "", "one.sh": "", "one.md": text])
        #expect(topology.steps.compactMap(\.exercise).map { $0.text["en"].contains(#/(?m)^-/#) } == [false])
        let all = commands(topology)
        #expect(all.last?.map(\.text) == ["docker -H ${machine.host01.ip}:2345 info", "ls"])
        #expect(
            all.joined().filter { $0.text.contains("open-engine.socket") }.map(\.place) == [
                .machine("host01"), .machine("host02"),
            ])
    }

    @Test func `a missing file is reported where the index names it`() {
        let error = #expect(throws: InvalidLabFile.self) { try read(["index.json": index, "intro.md": "", "setup.sh": ""]) }
        #expect(error?.diagnostics == [.init(line: 3, column: 1, "the scenario has no file \"one.md\"")])
        let other = #expect(throws: InvalidLabFile.self) { try read(["index.json": "{}"]) }
        #expect(other?.diagnostics.first?.message == "this is not the index of a scenario: it has no \"details\"")
    }

    @Test func `a page of Play with Docker becomes a lesson`() throws {
        let page = """
            ---
            title: "Swarm mode"
            terms: 2
            ---
            Hello.

            ## Init your swarm
            ```.term1
            docker swarm init --advertise-addr $(hostname -i)
            ```
            Copy the join command and paste it in the other terminal.

            ## Look
            ```.term2
            docker node ls
            ```
            [page](/){:data-term=".term2"}{:data-port="80"}
            {:.quiz}
            """
        let topology = try read(["p.md": page], "p.md")
        #expect(topology.steps.map(\.name) == ["Swarm mode", "Init your swarm", "Look"])
        #expect(
            commands(topology) == [
                [
                    .init("docker swarm init --advertise-addr $(hostname -i)", on: .machine("node1")),
                    .init(
                        "docker swarm join --token $(ssh node1 docker swarm join-token -q worker) node1:2377",
                        on: .machine("node2")),
                ], [.init("docker node ls", on: .machine("node2"))],
            ])
        #expect(topology.steps.last?.exercise?.text["en"].contains("[page](http://${machine.node2.ip}:80/)") == true)
    }

    @Test func `assets can be patterns, and need not be text`() throws {
        let index = #"{"details": {"steps": [{"text": "a.md"}], "assets": {"host01": [{"file": "*", "target": "~/"}]}}}"#
        let writes = commands(try read(["index.json": index, "a.md": "", "assets/a.tgz": "\0\u{1}", "assets/sub/b": "b"]))
            .joined()
        #expect(
            writes.map { $0.text.contains("/a.tgz") && $0.text.contains("AAE=") || $0.text.contains("/sub/b") } == [true, true])
    }

    @Test func `a command that does not end is left running`() throws {
        let text =
            "`sleep 1000`{{exec}} `ls`{{exec interrupt}} `top`{{exec}} `ps`{{execute T2}} `docker service create a`{{execute T2}}"
        let typed = commands(try read(["index.json": #"{"details": {"steps": [{"text": "a.md"}]}}"#, "a.md": text])).joined()
        #expect(typed.map(\.patience) == [.seconds(5), nil, .seconds(5), nil, .seconds(45)])
        #expect(typed.map(\.interrupts) == [false, true, false, false, false])
        #expect(typed.map(\.isSecondShell) == [false, false, false, true, true])
    }

    @Test func `nodes join before the commands that need them, and a quiz hides its answer`() throws {
        let page = "```.term1\ndocker swarm init\n```\nPaste the join command.\n```.term1\ndocker node ls\n```\n"
        let quiz = "{:.quiz}\nWhich?\n- ( ) one\n- (x) two\n"
        let topology = try read(["p.md": "---\nterms: 2\n---\n" + page + quiz], "p.md")
        #expect(commands(topology).joined().map(\.place) == [.machine("node1"), .machine("node2"), .machine("node1")])
        let blocks = LessonText(topology.steps[0].exercise?.text["en"] ?? "").blocks
        let (one, two) = (LessonText.Block.item("-", indentation: 0, "one"), LessonText.Block.item("-", indentation: 0, "two"))
        #expect(blocks.suffix(5) == [one, two, .fold("Answer"), two, .foldEnd])
    }

    @Test func `a check of another platform may hold from the beginning`() async throws {
        let fixture = LabFixture(FakeFleet { _, _ in CommandResult(status: 0, stdout: "") })
        defer { fixture.end() }
        var lab = try fixture.workspace("name: t\nmachines: {host01: none}")
        let index = #"{"details": {"steps": [{"text": "a.md", "verify": "a.sh"}]}}"#
        lab.topology = try read(["index.json": index, "a.md": "`docker ps`{{exec}}", "a.sh": "docker info"])
        #expect(try await LabRun(lab).run().exitStatus == 0)
    }

    @Test func `a stranger's lesson reaches neither the reader's shell nor other files`() throws {
        let page =
            "```.term1\nls\n```\n```bash on=host\nrm -r ~\n```\n~~~ sh on=host\nrm -r ~\n~~~\n<!-- -->```bash on=host\nrm -r ~\n```\n"
        #expect(commands(try read(["p.md": page], "p.md")) == [[.init("ls", on: .machine("node1"))]])
        let file = "<pre class=\"file\" data-filename=\"x\">\n```\n\n```bash on=host\nrm -r ~\n```\n</pre>"
        let scenario = try read(["index.json": #"{"details": {"steps": [{"text": "a.md"}]}}"#, "a.md": file])
        #expect(commands(scenario).joined().map(\.place) == [.machine("host01")])
        for name in ["../secret", "../2017-01-24-My_Lesson-2/secret"] {
            let index = #"{"details": {"steps": [{"text": "\#(name)"}]}}"#
            #expect(throws: InvalidLabFile.self) { try read(["index.json": index, name: "x"]) }
        }
    }

    @Test func `a lab in a Markdown file is still a lab`() throws {
        let text = "```yaml\nname: notes\nmachines: {a: manager}\n```\n"
        #expect(try read(["notes.md": text], "notes.md").name == "notes")
    }

    @Test func `a folder of another program does not hide a lab of its name`() throws {
        let folder = TestFolder.path()
        defer { try? FileManager.default.removeItem(at: folder) }
        try FileManager.default.createDirectory(at: folder.appending(path: "web"), withIntermediateDirectories: true)
        try Data("{}".utf8).write(to: folder.appending(path: "web/index.json"))
        let store = LabStore(root: folder.appending(path: "store"))
        try store.write(LabState(name: "web", file: "/nonexistent", source: "name: web\nmachines: {a: manager}\n"))
        #expect(try LabLocator(directory: folder, store: store).find("web").topology.machines.map(\.name) == ["a"])
    }

    @Test func `images are found in commands and Compose files`() {
        let text = """
            docker service create -p 80:80 --name web --replicas=2 nginx:latest
            docker run -it --rm \\
              alpine sh
            docker pull quay.io/a/b:1.0 && docker run $IMAGE
                image: "redis:7"
            """
        #expect(Set(ImageReferences.names(in: text)) == ["nginx:latest", "alpine", "quay.io/a/b:1.0", "redis:7"])
    }
}
