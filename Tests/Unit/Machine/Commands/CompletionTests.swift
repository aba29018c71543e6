import Processes
import Testing

@testable import MachineCommands

@Suite struct CompletionTests {
    /// Runs a bash script and returns its exit status and output.
    private func bash(_ script: String, arguments: [String] = []) async throws -> (status: Int32, output: String) {
        let result = try await Command("bash", arguments + ["-c", script]).run()
        return (result.status, result.text + result.errorText)
    }

    /// Returns the completions that bash offers at the end of a line.
    private func complete(_ line: String) async throws -> [String] {
        let words = line.split(separator: " ", omittingEmptySubsequences: false).map { "'\($0)'" }
        let script = """
            docker-machine() {
                case "$*" in
                "ls -q") printf '%s\\n' alpha beta ;;
                "image ls -q") printf '%s\\n' 0a1b dd44 ;;
                esac
            }
            \(try CompletionScript.text(shell: "bash", program: "docker-machine"))
            COMP_WORDS=(\(words.joined(separator: " ")))
            COMP_CWORD=\(words.count - 1)
            _docker_machine
            printf '%s\\n' "${COMPREPLY[@]}"
            """
        return try await bash(script).output.split(separator: "\n").map(String.init)
    }

    @Test func `bash accepts the script`() async throws {
        let result = try await bash(try CompletionScript.text(shell: "bash", program: "docker-machine"), arguments: ["-n"])
        #expect(result.status == 0 && result.output.isEmpty)
    }

    @Test func `bash completes commands, flags and machine names`() async throws {
        #expect(try await complete("docker-machine st") == ["start", "status", "stop"])
        #expect(try await complete("docker-machine --st") == ["--storage-path"])
        #expect(try await complete("docker-machine ssh ") == ["alpha", "beta"])
        #expect(try await complete("docker-machine -s /srv -D rm al") == ["alpha"])
        #expect(try await complete("docker-machine rm --") == ["--force", "--help"])
        #expect(try await complete("docker-machine create -d vi") == ["virtualbox"])
        #expect(try await complete("docker-machine create --virtualbox-mem") == ["--virtualbox-memory"])
        #expect(try await complete("docker-machine create --memory ") == [])
        #expect(try await complete("docker-machine env --shell f") == ["fish"])
        #expect(
            try await complete("docker-machine image ") == [
                "build", "template", "engine", "system", "unpack", "ls", "rm", "save", "load", "inspect",
            ])
        #expect(try await complete("docker-machine image template --") == ["--memory", "--cpus", "--orchestrator", "--help"])
        #expect(try await complete("docker-machine image template --memory ") == [])
        #expect(try await complete("docker-machine image template ") == ["0a1b", "dd44"])
        #expect(try await complete("docker-machine image rm d") == ["dd44"])
        #expect(try await complete("docker-machine image inspect ") == ["0a1b", "dd44"])
        #expect(try await complete("docker-machine image ls ") == [])
        #expect(try await complete("docker-machine su") == ["suspend"])
        #expect(try await complete("docker-machine suspend ") == ["alpha", "beta"])
        #expect(try await complete("docker-machine resume al") == ["alpha"])
        #expect(try await complete("docker-machine create --co") == ["--cold"])
        #expect(try await complete("docker-machine image ls --q") == ["--quiet"])
        #expect(try await complete("docker-machine completion z") == ["zsh"])
        #expect(try await complete("docker-machine help ver") == ["version"])
    }

    @Test(arguments: ["bash", "zsh", "fish"])
    func `every script contains all commands and long flags`(shell: String) throws {
        let script = try CompletionScript.text(shell: shell, program: "machine")
        #expect(script.contains("machine ls -q"))
        for command in CommandTable.all(program: "machine") {
            #expect(script.contains(command.name))
            for flag in command.flags + command.subcommands.flatMap(\.flags) where flag.name.count > 1 {
                #expect(script.contains(shell == "fish" ? "-l \(flag.name)" : "--\(flag.name)"))
            }
        }
        // Every quote is closed. An escaped one opens none.
        #expect(script.replacing("\\'", with: "").filter { $0 == "'" }.count.isMultiple(of: 2))
        #expect(!script.contains("docker-machine"))
    }

    @Test func `an unsupported shell is rejected`() {
        #expect {
            try CompletionScript.text(shell: "tcsh", program: "machine")
        } throws: {
            "\($0)" == #"There is no completion for "tcsh"; choose one of bash, zsh, fish."#
        }
    }
}
