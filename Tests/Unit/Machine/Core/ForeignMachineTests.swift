import Foundation
import Synchronization
import Testing

@testable import MachineCore
@testable import MachineHost
@testable import MachineModel

/// Machines in the store of a former docker-machine, whose versions and drivers wrote different files.
@Suite struct ForeignMachineTests {
    private let folder: TemporaryFolder
    private var machines: Machines { Machines(store: MachineStore(root: folder.url)) }

    init() throws { folder = try TemporaryFolder() }

    /// A `config.json` with the members of the driver and of `HostOptions`.
    private static func file(
        _ driverName: String, _ driver: String, options: String = "{}", _ others: String = #""ConfigVersion":3,"Name":"dev""#
    ) -> String {
        #"{\#(others),"DriverName":"\#(driverName)","Driver":{"MachineName":"dev",\#(driver)},"HostOptions":\#(options)}"#
    }

    private static let files = [
        // docker-machine 0.1 wrote no name, no key and no version, and -1 for all processors.
        #"""
        {"DriverName":"virtualbox","Driver":{"IPAddress":"192.0.2.1","SSHUser":"docker","SSHPort":53507,"MachineName":"dev","CPU":-1,"Memory":1024},
        "StorePath":"/Users/u/.docker/machine/machines/dev","CaCertPath":"/c/ca.pem",
        "HostOptions":{"EngineOptions":{"ArbitraryFlags":null,"Dns":null,"Labels":null},"SwarmOptions":{"ArbitraryFlags":null}}}
        """#,
        file("virtualbox", #""IPAddress":"192.0.2.1","SSHPort":64477"#, #""ConfigVersion":1"#),
        file(
            "hyperv", #""IPAddress":"192.0.2.1","MemSize":1024,"CPU":"1","SSHPort":0,"SSHUser":"""#,
            #""ConfigVersion":2,"Name":"dev""#),
        file("digitalocean", #""IPAddress":"192.0.2.1","DropletID":123456789,"Image":"ubuntu-16-04-x64","SSHKeyPath":"""#),
        file(
            "amazonec2", #""IPAddress":"192.0.2.1","SecurityGroupIds":["sg-1"],"SSHUser":"ubuntu","StorePath":null"#,
            options: "null"),
        file("vmwarevsphere", #""IPAddress":"192.0.2.1","Network":["VM Network"],"DiskSize":"20480""#),
        file("exoscale", #""IPAddress":"192.0.2.1","URL":"https://api.exoscale.example/compute""#),
    ]

    private func write(_ text: String, name: String = "dev") throws {
        let machine = folder.url.appending(path: "machines/\(name)")
        try FileManager.default.createDirectory(at: machine, withIntermediateDirectories: true)
        try Data(text.utf8).write(to: machine.appending(path: "config.json"))
    }

    @Test(arguments: files) func `a machine of another driver can be used and removed`(_ file: String) async throws {
        try write(file)
        let machine = try machines.machine("dev")
        #expect(machine.name == "dev" && machine.notice?.contains("\"machine rm dev\"") == true)
        #expect(try await machine.address() == "192.0.2.1")
        #expect(try await machine.url() == "tcp://192.0.2.1:2376")
        #expect(!machine.ssh.user.isEmpty && machine.ssh.port > 0)
        // VirtualBox forwards a port of this computer.
        #expect(machine.ssh.host == (file.contains(#""virtualbox""#) ? "127.0.0.1" : "192.0.2.1"))
        await #expect { try await machine.driver.start { _ in } } throws: { "\($0)".contains("cannot be started here") }
        let log = Mutex("")
        try await machine.remove { line in log.withLock { $0 += line } }
        let lines = log.withLock { $0 }
        #expect(lines.contains("Only the machine's files in the store are removed"))
        #expect(machines.store.names() == [])
    }

    @Test func `the error explains a machine that does not answer`() async throws {
        try write(Self.file("digitalocean", #""IPAddress":"127.0.0.1","SSHPort":1,"EnginePort":1"#))
        let machine = try machines.machine("dev")
        await #expect { try await machine.checkConnection() } throws: {
            "\($0)".contains("it was created elsewhere, with docker-machine's driver \"digitalocean\"")
        }
    }

    @Test(arguments: ["generic", "none"]) func `a machine of a driver that exists here is not foreign`(_ driver: String) throws {
        try write(
            Self.file(
                driver, #""IPAddress":"192.0.2.1","URL":"tcp://192.0.2.1:2376""#, options: #"{"EngineOptions":{"Env":null}}"#))
        #expect(try machines.machine("dev").notice == nil)
    }

    @Test func `a renamed folder renames the machine`() async throws {
        try write(Self.files[1], name: "dev")
        try write(Self.files[1], name: "old")
        try await machines.machine("old").remove { _ in }
        #expect(machines.store.names() == ["dev"])
    }

    @Test func `the key is found after the store was moved`() throws {
        try write(Self.file("generic", #""IPAddress":"192.0.2.1","SSHKeyPath":"C:\\Users\\u\\id_rsa""#))
        let key = folder.url.appending(path: "machines/dev/id_rsa")
        try Data().write(to: key)
        #expect(try machines.machine("dev").ssh.keyPath == key.path)
    }
}
