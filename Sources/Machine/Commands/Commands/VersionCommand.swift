import MachineModel
import SwarmlabVersion

/// `version`: prints the version of this program, or of a machine's engine.
enum VersionCommand {
    /// The text after `PROGRAM version `, in docker-machine's form, which scripts parse.
    ///
    /// The number is the docker-machine release that this program is compatible with, because scripts require a minimum. The build is
    /// this program's own version.
    static let version = "0.16.2, build swarmlab-\(Swarmlab.version)"

    static let verb = Verb(
        "version", usage: "Show the version of this program, or of a machine's Docker", run: run)

    static func run(_ session: Session) async throws -> Int32 {
        guard !session.names.isEmpty else {
            Terminal.out("\(session.program) version \(version)")
            return 0
        }
        let machine = try session.machines.machine(try session.machineName())
        do { Terminal.out(try await machine.engineVersion(timeout: .seconds(20))) } catch {
            throw MachineError.failed("Unable to query docker version: \(error)")
        }
        return 0
    }
}
