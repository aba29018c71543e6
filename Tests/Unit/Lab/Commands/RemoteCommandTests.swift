import Foundation
import LabFakes
import Processes
import Testing

@testable import LabCommands
@testable import MachineCore
@testable import MachineModel

/// `lab --host`, with an `ssh` that runs its command on this computer, in another store.
@Suite struct RemoteCommandTests {
    private struct Computers {
        let root = TestFolder.path()
        var work: URL { root.appending(path: "work") }
        private let program: URL

        /// - Parameter remoteLab: a script that plays `lab` on the host; nil for the real one.
        init(remoteLab: String? = nil) throws {
            program = try #require(Program.companion("lab"))
            try write(
                "here/ssh",
                """
                #!/bin/sh
                case " $* " in *' -O '*) exit 0 ;; esac
                for command; do :; done
                cd / && PATH=\(root.path)/there:$PATH MACHINE_STORAGE_PATH=\(root.path)/host exec sh -c "$command"
                """)
            try write("there/lab", "#!/bin/sh\n" + (remoteLab ?? "exec \(program.path) \"$@\""))
            try write("work/x.yaml", "name: x\nmanagers: 1\n")
        }

        func write(_ path: String, _ text: String) throws {
            let file = root.appending(path: path)
            try FileManager.default.createDirectory(at: file.deletingLastPathComponent(), withIntermediateDirectories: true)
            #expect(
                FileManager.default.createFile(
                    atPath: file.path, contents: Data(text.utf8), attributes: [.posixPermissions: 0o755]))
        }

        func lab(_ words: [String]) async throws -> CommandResult {
            var command = Command(program.path, words)
            command.directory = work
            command.environment = [
                "PATH": "\(root.path)/here:/usr/bin:/bin", "MACHINE_STORAGE_PATH": "\(root.path)/store",
                "XDG_CONFIG_HOME": root.path,
                "LAB_HOST": "", "LAB_INSTANCE": nil,
            ]
            return try await command.run()
        }

        func end() { try? FileManager.default.removeItem(at: root) }
    }

    @Test(arguments: [["-o", "g.svg"], ["--output=g.svg"], ["--output", "WORK/g.svg"]])
    func `a picture comes back from the host`(option: [String]) async throws {
        let computers = try Computers()
        defer { computers.end() }
        let result = try await computers.lab(
            ["--host", "big1", "graph", "x.yaml"] + option.map { $0.replacing("WORK", with: computers.work.path) })
        #expect(result.succeeded, "\(result.errorText)")
        #expect(try String(contentsOf: computers.work.appending(path: "g.svg"), encoding: .utf8).contains("manager-1"))
    }

    @Test func `a file outside of the folder is sent, but none is written there`() async throws {
        let computers = try Computers()
        defer { computers.end() }
        try computers.write("it's other/y.yaml", "name: y\nmachines: {far: manager}\n")
        #expect(try await computers.lab(["--host", "big1", "graph", "../it's other/y.yaml"]).text.contains("far"))
        let refused = try await computers.lab(["--host", "big1", "graph", "x.yaml", "-o", "../g.svg"])
        #expect(refused.status == 2 && refused.errorText.contains("only go to the current folder"))
    }

    @Test(arguments: [
        (["status", "shop"], []), (["down", "x.yaml"], ["x.yaml"]), (["up", "x.yaml"], ["setup.sh", "x.yaml"]),
        (["run", "x.yaml", "--send", "roles", "--", "sh", "check.sh"], ["check.sh", "roles/main.yml", "setup.sh", "x.yaml"]),
        (["run", "x.yaml", "--each", "ch*.sh"], ["check.sh", "library.sh", "setup.sh", "x.yaml"]),
        (["try", "compose.yaml"], [".env", "compose.yaml", "site/index.html"]),
    ])
    func `a host gets only the files that the command needs`(words: [String], expected: [String]) async throws {
        let computers = try Computers(
            remoteLab: "case $1 in --version) echo 0.1.0 ;; ls) ;; *) find . -type f | cut -c 3- | sort ;; esac")
        defer { computers.end() }
        let files = [
            "x.yaml": "{name: x, managers: 1, defaults: {provision: {run: ./setup.sh}}}", "check.sh": ". ./library.sh",
            "compose.yaml": "services: {web: {image: nginx, volumes: ['./site:/srv']}}", ".env": "TOKEN=canary",
        ]
        for (name, text) in files { try computers.write("work/\(name)", text) }
        for name in ["setup.sh", "library.sh", "id_rsa", "playbook.yml", "roles/main.yml", "site/index.html"] {
            try computers.write("work/\(name)", "true")
        }
        #expect(try await computers.lab(["--host", "big1"] + words).text.lines == expected)
    }

    @Test func `the command that removes a kept trial finds its host`() async throws {
        let computers = try Computers(
            remoteLab: """
                case $1 in
                --version) echo 0.1.0 ;;
                try) touch "$MACHINE_STORAGE_PATH/up" ;;
                ls) [ "$*" != 'ls -q --instance try-shop' ] || [ ! -e "$MACHINE_STORAGE_PATH/up" ] || echo shop ;;
                down) rm "$MACHINE_STORAGE_PATH/up" && echo removed there ;;
                esac
                """)
        defer { computers.end() }
        try computers.write("work/compose.yaml", "name: shop\nservices: {web: {image: nginx}}\n")
        #expect(try await computers.lab(["--host", "big1", "try", "--keep", "compose.yaml"]).succeeded)
        #expect(try await computers.lab(["down", "--instance", "try-shop", "shop"]).text == "removed there\n")
        #expect(try await computers.lab(["down", "--instance", "try-shop", "shop"]).errorText.contains("shop"))
    }

    /// The compiler asks a new command for its files, but not a new option.
    @Test func `each option for a file or a folder is read or written`() throws {
        let arguments = ["try": ["x", "--survive"], "load": ["x"], "learn": ["x"]]
        var count = 0
        for verb in LabCommand.configuration.subcommands where verb is any LabVerb.Type {
            let options = verb.helpMessage(columns: 200).matches(of: /(--[a-z-]+) <(?:file|folder|scripts)>/).map { String($0.1) }
            guard !options.isEmpty else { continue }
            for option in options {
                // lab evidence --mask writes no artifacts.
                let given = Set(options).subtracting(["--mask"]).union([option])
                let words = (arguments[verb._commandName] ?? []) + given.flatMap { [$0, "path\($0)"] }
                let use = try #require(try verb.parse(words) as? any LabVerb).remote
                #expect((use.reads + use.writes).contains("path\(option)"), "\(verb._commandName) \(option)")
            }
            count += 1
        }
        #expect(count >= 5)
    }
}
