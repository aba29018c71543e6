import Foundation
import Processes
import SeededRandom
import Testing

@testable import MachineCore
@testable import MachineHost
@testable import MachineModel

@Suite struct GuestRefreshTests {
    private let folder = try! TemporaryFolder()
    private var device: URL { folder.url.appending(path: "device") }
    private var pipe: URL { folder.url.appending(path: "pipe") }

    @Test func `each seed has 64 new bytes`() {
        var random = SeededRandom(seed: 1)
        let seed = RandomSeed.make(using: &random)
        #expect(seed.utf8.count == 128 && seed != RandomSeed.make(using: &random))
    }

    @Test func `the guest's program passes the seed on`() async throws {
        try Data().write(to: device)
        let input = GuestRefresh.input(at: Date())
        var command = GuestRefresh.command(device: device.path)
        command.input = Data(input.utf8)
        let result = try await command.run()
        #expect(try Data(contentsOf: device).hexadecimal == input.prefix(128), "\(result.errorText)")
        // Only the kernel's device can be told to use the seed. The clock remains as it is.
        #expect(!result.succeeded && result.errorText.hasPrefix("reseed: "), "\(result.errorText)")
    }

    @Test func `a program that was started in advance waits at its pipe`() async throws {
        try Data().write(to: device)
        let start = try await GuestRefresh.command(device: device.path, pipe: pipe.path).run()
        #expect(start.succeeded, "\(start.errorText)")
        let input = GuestRefresh.input(at: Date())
        let handle = try FileHandle(forUpdating: pipe)
        try handle.write(contentsOf: Data(input.utf8))
        let seed = try await poll(timeout: .seconds(60), every: .milliseconds(20)) {
            let written = try Data(contentsOf: device)
            return written.isEmpty ? nil : written.hexadecimal
        }
        #expect(seed.result.map { $0 == input.prefix(128) } == true)
    }
}
