import DockerAPIClient
import Foundation
import MachineHost
import MachineModel
import PortProbing

/// A machine that docker-machine created with a driver that this program does not have, such as `digitalocean` or the real VirtualBox.
///
/// It can be reached, but not controlled.
struct ForeignDriver: Driver {
    let name: String
    let driverName: String
    let engine: EngineEndpoint
    let client: SSHClient

    /// Another machine may have the address today, so only the machine's own credentials prove that it runs.
    func state() async throws -> MachineState {
        let limit = Duration.seconds(2)
        if await TCPProbe.connects(host: engine.host, port: engine.port, timeout: limit),
            (try? await EngineClient(engine).ping(timeout: limit)) != nil
        {
            return .running
        }
        // Certificates expire after three years, SSH keys do not.
        guard await TCPProbe.connects(host: client.host, port: client.port, timeout: limit) else { return .stopped }
        var client = client
        client.attempts = 1
        client.knownHosts = URL(filePath: "/dev/null")
        return (try? await client.run("true", timeout: .seconds(4))) != nil ? .running : .stopped
    }

    func start(log: @escaping Log) async throws { throw unsupported("started") }
    func stop(log: @escaping Log) async throws { throw unsupported("stopped") }
    func kill() async throws { throw unsupported("killed") }
    func restart(log: @escaping Log) async throws { throw unsupported("restarted") }
    func shell() async throws -> any GuestShell {
        throw MachineError.failed(
            "\(unsupported("provisioned")). \"\(Program.name) create -d generic --generic-ip-address \(engine.host) ...\" adds it as a new machine"
        )
    }

    func remove(log: @escaping Log) async throws {
        log(
            "(\(name)) Only the machine's files in the store are removed. If the machine still exists, remove it with the tools of \(driverName)."
        )
    }

    private func unsupported(_ action: String) -> MachineError {
        .failed("\"\(name)\" cannot be \(action) here: \(Self.notice(name: name, driverName: driverName))")
    }

    /// Explains to the user what such a machine is.
    static func notice(name: String, driverName: String) -> String {
        "it was created elsewhere, with docker-machine's driver \"\(driverName)\". \"\(Program.name) rm \(name)\" removes it from the list"
    }
}
