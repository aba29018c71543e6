import Foundation
import SeededRandom
import Testing

@testable import MachineCore
@testable import MachineHost
@testable import MachineModel

@Suite struct HostConfigurationTests {
    private let folder: TemporaryFolder
    private let file: URL
    /// The text of a valid file.
    private let text: String

    init() async throws {
        folder = try TemporaryFolder()
        let machines = Machines(store: MachineStore(root: folder.url))
        var request = CreateRequest(name: "n1")
        request.driverName = "none"
        request.url = "tcp://192.0.2.1:2376"
        try await machines.create(request) { _ in }
        file = machines.store.folder(of: "n1").appending(path: "config.json")
        text = try String(contentsOf: file, encoding: .utf8)
    }

    @Test(arguments: [
        ("\"Name\":\"n1\"", "\"Name\":\"../n1\"", "\"Name\""), ("\"SSHPort\":22", "\"SSHPort\":-1", "\"Driver.SSHPort\""),
        ("\"SSHPort\":22", "\"SSHPort\":22,\"Memory\":-1", "\"Driver.Memory\""),
        ("\"SSHPort\":22", "\"SSHPort\":22,\"DiskSize\":9223372036854775807", "\"Driver.DiskSize\""),
    ])
    func `impossible values are refused`(old: String, new: String, key: String) throws {
        try #require(text.contains(old))
        try Data(text.replacing(old, with: new).utf8).write(to: file)
        let error = #expect(throws: MachineError.self) { try HostConfiguration(contentsOf: file) }
        #expect(error?.description.contains(key) == true)
    }

    @Test func `a damaged file never crashes the reader`() throws {
        for seed: UInt64 in 1...300 {
            var random = SeededRandom(seed: seed)
            var bytes = Array(text.utf8)
            for _ in 0..<Int.random(in: 1...6, using: &random) {
                let index = Int.random(in: 0..<bytes.count, using: &random)
                if Bool.random(using: &random) {
                    bytes[index] = .random(in: 0...255, using: &random)
                } else {
                    bytes.remove(at: index)
                }
            }
            try Data(bytes).write(to: file)
            do {
                let configuration = try HostConfiguration(contentsOf: file)
                #expect(MachineName.isValid(configuration.name), "seed \(seed)")
            } catch { #expect(error is MachineError, "seed \(seed): \(error)") }
        }
    }

    @Test func `disk sizes are in MB of 2^20 bytes`() throws {
        var configuration = DriverConfiguration(machineName: "n1", sshUser: "", sshKeyPath: "", storePath: "")
        configuration.diskSize = 30_000
        let driver = LibvirtDriver(
            host: LibvirtHost(uri: nil), store: MachineStore(root: folder.url), configuration: configuration)
        #expect(driver.diskBytes == 31_457_280_000)
        #expect(LibvirtDriver.notice(capacity: driver.diskBytes, wanted: driver.diskBytes) == nil)
        let notice = try #require(LibvirtDriver.notice(capacity: 20_000 << 20, wanted: 10_000 << 20))
        #expect(notice.hasPrefix("The disk has 20000 MB instead of 10000 MB"))
    }
}
