import Foundation
import Testing

@testable import MachineRegistry

@Suite struct DockerLoginsTests {
    private func login(at registry: String, among passwords: [String: String]) async throws -> String? {
        let file = FileManager.default.temporaryDirectory.appending(path: UUID().uuidString)
        defer { try? FileManager.default.removeItem(at: file) }
        let auths = passwords.mapValues { ["auth": Data("anna:\($0)".utf8).base64EncodedString()] }
        try JSONEncoder().encode(["auths": auths]).write(to: file)
        return await DockerLogins(files: [file.path]).login(at: registry)?.password
    }

    @Test func `the tokens of a browser's session are never sent as the password`() async throws {
        let hub = "https://index.docker.io/v1/"
        let session = ["\(hub)access-token": "access", "\(hub)refresh-token": "refresh"]
        #expect(try await login(at: ForeignRegistry.dockerHub, among: session) == nil)
        // The order of a dictionary depends on its capacity.
        for count in 0..<20 {
            var passwords = session.merging([hub: "right", "docker.io": "of podman"]) { $1 }
            for number in 0..<count { passwords["registry\(number).example"] = "other" }
            #expect(try await login(at: ForeignRegistry.dockerHub, among: passwords) == "right")
        }
    }

    @Test func `the login of a whole registry comes before that of a namespace`() async throws {
        #expect(try await login(at: "quay.io", among: ["quay.io/a": "of a", "https://quay.io": "whole"]) == "whole")
        #expect(try await login(at: "quay.io", among: ["quay.io/a": "of a"]) == "of a")
    }
}
