import Checkout
import Foundation
import Processes
import Testing

@testable import MachineCore
@testable import MachineCoreTests
@testable import MachineHost
@testable import MachineModel

/// The store of one test in the test environment (scripts/environments/testbed), and commands that use it.
///
/// All tests share the guest image and the templates in libvirt's storage pool.
struct StoreFixture: Sendable {
    /// Memory of the machines in these tests. With one size, they share one template.
    static let memoryMiB = 512
    static let pool = "/var/lib/libvirt/images/swarmlab"
    private static let programs = Checkout.file("bin")

    let folder: TemporaryFolder
    /// Creates containers instead of virtual machines. `virsh` uses their driver, too.
    let isLight: Bool
    var machines: Machines { Machines(store: MachineStore(root: folder.url)) }

    init(isLight: Bool = false) throws {
        folder = try TemporaryFolder()
        self.isLight = isLight
    }

    func command(_ words: [String], environment: [String: String] = [:]) -> Command {
        var command = Command("docker-machine", words)
        command.executable = Self.programs.appending(path: "docker-machine").path
        command.environment = environment.mapValues { $0 }
        // Most tests need no swarm, and a template without swarmd is built faster.
        command.environment["MACHINE_ORCHESTRATOR"] = environment["MACHINE_ORCHESTRATOR"] ?? "engine"
        if isLight {
            command.environment["MACHINE_LIGHT"] = "1"
            command.environment["VIRSH_DEFAULT_CONNECT_URI"] = LibvirtHost.containerURI
        }
        command.environment["MACHINE_STORAGE_PATH"] = folder.url.path
        command.environment["PATH"] = "\(Self.programs.path):\(ProcessInfo.processInfo.environment["PATH"] ?? "")"
        command.timeout = .seconds(400)
        return command
    }

    func machine(_ words: [String], environment: [String: String] = [:]) async throws -> CommandResult {
        try await command(words, environment: environment).run()
    }

    func machine(_ words: String..., environment: [String: String] = [:]) async throws -> CommandResult {
        try await machine(words, environment: environment)
    }

    func inShell(_ script: String, environment: [String: String] = [:]) async throws -> CommandResult {
        var shell = command(["-c", script], environment: environment)
        shell.executable = "bash"
        return try await shell.run()
    }

    /// Creates machines of the tests' size and returns the output of `create`.
    @discardableResult
    func create(_ words: String..., environment: [String: String] = [:]) async throws -> String {
        let result = try await machine(["create", "--memory", "\(Self.memoryMiB)"] + words, environment: environment)
        try #require(result.succeeded, "\(result.text)\(result.errorText)")
        return result.text
    }

    /// Runs a command in a machine and returns its output, trimmed.
    func ssh(_ name: String, _ script: String) async throws -> String {
        let result = try await machine("ssh", name, script)
        try #require(result.succeeded, "\(name): \(script): \(result.text)\(result.errorText)")
        return result.text.trimmingCharacters(in: .whitespacesAndNewlines)
    }

    /// Builds the template of the tests' machines if necessary, so that the next `create` is only a fork.
    func ensureTemplate() async throws -> MachineTemplate {
        let result = try await machine("image", "template", "--memory", "\(Self.memoryMiB)")
        try #require(result.succeeded, "\(result.text)\(result.errorText)")
        return try #require(
            try await machines.templates().first { $0.memoryMiB == Self.memoryMiB && $0.sharesMemory && $0.swarmdDigest == nil })
    }

    /// The files in the storage pool except images and templates.
    func volumes() async throws -> Set<String> {
        let files = try FileManager.default.contentsOfDirectory(atPath: Self.pool)
        return Set(files.filter { !$0.hasPrefix("base-") && !$0.hasPrefix("template-") })
    }

    /// The memory of a machine's QEMU in KiB: resident, shared, and its proportional share.
    ///
    /// - Parameter mapping: restricts the result to mapped files whose path has this suffix.
    func memory(of name: String, mapping: String) async throws -> (resident: Int, shared: Int, proportional: Int) {
        let sums = try await inShell(
            """
            awk -v end=\(ShellWord.quote(mapping)) '
                /^[0-9a-f]+-[0-9a-f]+ / { counts = end == "" || index($6, end) + length(end) - 1 == length($6) && index($6, end) }
                counts && /^Rss:/ { r += $2 } counts && /^Shared_/ { s += $2 } counts && /^Pss:/ { p += $2 }
                END { print r + 0, s + 0, p + 0 }' "/proc/$(cat /run/libvirt/qemu/\(name).pid)/smaps"
            """)
        let numbers = sums.text.split(whereSeparator: \.isWhitespace).compactMap { Int($0) }
        try #require(numbers.count == 3, "\(sums.text)\(sums.errorText)")
        return (numbers[0], numbers[1], numbers[2])
    }

    /// Sends a signal to `create n1` once its VM exists, and returns the exit status.
    func createAndSignal(_ signal: Int32) async throws -> Int32 {
        try await signalling(signal, once: "virsh list --name | grep -qx n1", "create", "--memory", "\(Self.memoryMiB)", "n1")
    }

    /// Sends a signal to `machine` once the condition holds, and returns the exit status.
    func signalling(
        _ signal: Int32, once condition: String, _ words: String..., environment: [String: String] = [:]
    ) async throws -> Int32 {
        // The shell writes its PID, which exec keeps. (In a background job of a shell without job control, SIGINT would be
        // ignored.)
        let pidFile = folder.url.appending(path: "pid")
        var program = command(
            ["-c", "echo $$ > \"$0\"; exec docker-machine \"$@\"", pidFile.path] + words, environment: environment)
        program.executable = "sh"
        async let result = program.run()
        _ = try await inShell("for i in {1..1200}; do \(condition) && break; sleep 0.05; done")
        let pid = try #require(Int32(try String(contentsOf: pidFile, encoding: .utf8).dropLast()))
        kill(pid, signal)
        return try await result.status
    }

    func expectNothingLeft(sourceLocation: SourceLocation = #_sourceLocation) async throws {
        let left = try await inShell(
            """
            virsh -c qemu:///system list --all --name; virsh -c \(LibvirtHost.containerURI) list --all --name; virsh net-list --all --name
            ls -d \(Self.pool)/*.container 2>/dev/null
            virsh pool-list --name | grep -q swarmlab && virsh vol-list swarmlab \\
                | awk 'NR > 2 && $1 !~ /^(base|template)-/ { print $1 }'
            ls -A "$MACHINE_STORAGE_PATH/machines" 2>/dev/null; pgrep -af 'registry [s]erve'
            """)
        #expect(left.text.trimmingCharacters(in: .whitespacesAndNewlines) == "", sourceLocation: sourceLocation)
    }
}
