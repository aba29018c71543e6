import Foundation
import GoFlags
import MachineModel
import Testing

@testable import MachineCommands

/// Runs a test with a command line and an empty store.
private func withSession(
    _ line: String, environment: [String: String] = [:], _ body: (Session) async throws -> Void
) async throws {
    let store = FileManager.default.temporaryDirectory.appending(path: "machine-cli-tests-\(UUID())")
    defer { try? FileManager.default.removeItem(at: store) }
    let environment = environment.merging(["HOME": "/nowhere"]) { given, _ in given }
    let invocation = try command("-s \(store.path) \(line)", environment: environment)
    try await body(Session(invocation, environment: environment, words: []))
}

@Suite struct TemplateCommandTests {
    @Test(arguments: [
        ("image template", [:], 1024, 1), ("image template --memory 2048 --cpus 2", [:], 2048, 2),
        ("image template --cpus -1", [:], 1024, 6),
        ("image template", ["LIBVIRT_MEMORY_SIZE": "768", "LIBVIRT_CPU_COUNT": "3"], 768, 3),
        ("image template --memory 512", ["LIBVIRT_MEMORY_SIZE": "768"], 512, 1),
    ])
    func `the template has the size of new machines`(
        line: String, environment: [String: String], memory: Int, cpus: Int
    ) async throws {
        try await withSession(line, environment: environment) { session in
            let request = try TemplateCommand.request(session, hostCPUs: 6)
            #expect(request.memoryMiB == memory && request.cpus == cpus && request.image == nil)
        }
    }

    @Test func `the template has the orchestrator of new machines`() async throws {
        let variable = ["MACHINE_ORCHESTRATOR": "engine"]
        for (line, environment, orchestrator) in [
            ("image template", [:], Orchestrator.swarmd), ("image template", variable, .engine),
            ("image template --orchestrator swarmd", variable, .swarmd),
        ] {
            try await withSession(line, environment: environment) { session in
                let request = try TemplateCommand.request(session, hostCPUs: 6)
                #expect(request.orchestrator == orchestrator)
            }
        }
    }

    @Test(arguments: [
        ("image template --memory 1", "memory 1 MiB is not between 256 and 4194304 MiB"),
        ("image template --cpus 0", "number of CPUs 0 is not between 1 and 288"),
        ("image template a b", "Error: Expected at most one image digest as an argument"),
        ("image template feed", #"there is no image "feed": "\#(Program.name) image ls" lists them"#),
    ])
    func `invalid arguments are rejected in one line`(line: String, text: String) async throws {
        try await withSession(line) { session in
            #expect {
                try TemplateCommand.request(session, hostCPUs: 6)
            } throws: {
                "\($0)" == text
            }
        }
    }

    @Test func `the output names the digest and the size`() {
        var request = CreateRequest(name: "template")
        #expect(
            TemplateCommand.outcome(("dd44", true), of: request, took: .milliseconds(41_900))
                == "Built template dd44 (1024 MiB, 1 CPU) in 41 s.")
        request.cpus = 2
        #expect(
            TemplateCommand.outcome(("dd44", false), of: request, took: .zero)
                == "The template dd44 (1024 MiB, 2 CPUs) is up to date.")
    }
}

@Suite struct SuspendAndResumeTests {
    private func create(_ names: [String], _ session: Session) async throws {
        for name in names {
            var request = CreateRequest(name: name)
            request.driverName = "none"
            request.url = "tcp://127.0.0.1:1"
            try await session.machines.create(request) { _ in }
        }
    }

    @Test(arguments: ["suspend", "resume"])
    func `the default machine is used if no name is given`(verb: String) async throws {
        try await withSession(verb) { session in
            #expect {
                try session.existingMachineNames()
            } throws: {
                "\($0)" == #"Error: No machine name(s) specified and no "default" machine exists"#
            }
            try await create(["default"], session)
            #expect(try session.existingMachineNames() == ["default"])
        }
    }

    @Test func `duplicates are ignored, and every machine must exist`() async throws {
        try await withSession("suspend b a b") { session in
            try await create(["a"], session)
            #expect(throws: MachineError.doesNotExist("b")) { try session.existingMachineNames() }
            try await create(["b"], session)
            #expect(try session.existingMachineNames() == ["b", "a"])
        }
    }
}
