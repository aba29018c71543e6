import Foundation
import LabCore
import LabFile
import Processes

/// Reads and writes text files on the machines of a lab, as the user of their shells.
struct PageEditor: Sendable {
    struct Request: Sendable, Equatable {
        var machine: String
        var path: String
        /// The new content; nil to read the file.
        var text: String?
    }

    struct Response: Encodable, Sendable, Equatable {
        var type = "file"
        var machine: String
        var path: String
        /// The content, after reading; empty for a file that does not exist yet.
        var text: String?
        var error: String?
    }

    let lab: Workspace

    private static let maxSize = 256 << 10

    func perform(_ request: Request) async -> Response {
        var response = Response(machine: request.machine, path: request.path)
        do { response.text = try await run(request) } catch { response.error = "\(error)" }
        return response
    }

    private func run(_ request: Request) async throws -> String? {
        guard lab.topology.machine(request.machine) != nil, (1...1000).contains(request.path.utf8.count),
            !request.path.contains("\0")
        else { throw LabError("name a machine of the lab, and a file") }
        let tooLarge = LabError("the editor is for text files of at most \(Self.maxSize >> 10) KiB")
        guard request.text?.utf8.count ?? 0 <= Self.maxSize else { throw tooLarge }
        let script =
            request.text == nil
            ? #"cd; [ ! -e "$0" ] || head -c \#(Self.maxSize + 1) -- "$0""#
            : #"cd; mkdir -p -- "$(dirname -- "$0")" && cat >"$0""#
        let words =
            (lab.topology.usesRoot ? ["sudo", "-H"] : []) + ["sh", "-c", script, String(request.path.trimmingPrefix("~/"))]
        let result = try await OutputLimit(bytes: 2 * Self.maxSize).run({ _, _ in }) {
            try await lab.fleet.shells.run(
                ShellWord.quote(all: words), on: request.machine, input: request.text.map { Data($0.utf8) },
                timeout: .seconds(30), output: $0)
        }
        guard result.succeeded else {
            throw LabError(String(result.errorText.nonEmptyLines.last?.prefix(300) ?? "the machine does not answer"))
        }
        guard request.text == nil else { return nil }
        // Saving would damage any other file.
        guard result.standardOutput.count <= Self.maxSize, let text = String(validating: result.standardOutput, as: UTF8.self),
            !text.contains("\0")
        else { throw tooLarge }
        return text
    }
}
