import LabFile
import Processes

/// Lends programs of this computer to a cloud image that lacks them. Installing them would need a mirror, and change what is tested.
///
/// They are in the machine's memory, in a folder that only `faults.sh` uses.
struct ProgramLoan: Sendable {
    let programs: [String]

    /// Cloud images run no programs in `/run` itself.
    private static let unpack =
        #"mkdir -p "$0" && { mountpoint -q "$0" || mount -t tmpfs -o mode=700 lab "$0"; } && tar -xC "$0""#

    func lend(to machine: String, of fleet: any Fleet) async throws {
        let script = ShellScript(PackageResources.pack_programs_sh).text
        let archive = try await Command("sh", ["-c", script, "sh"] + programs).run()
        guard archive.succeeded else {
            throw LabError("cannot read \(programs.joined(separator: ", ")): \(archive.errorText.trimmed)")
        }
        let command = ShellWord.quote(all: ["sudo", "sh", "-c", Self.unpack, "/run/lab-programs"])
        let result = try await fleet.shells.run(command, on: machine, input: archive.standardOutput, timeout: .seconds(120)) {
            _, _ in
        }
        guard result.succeeded else { throw LabError("cannot copy the programs of this fault: \(result.errorText.trimmed)") }
    }
}
