import Foundation
import MachineHost
import MachineModel
import PortProbing
import Processes

/// Controls the host behind a machine.
///
/// The default implementations suit a host that this program neither creates nor owns.
protocol Driver: Sendable {
    func state() async throws -> MachineState
    func start(log: @escaping Log) async throws
    /// Shuts the guest down and waits until it is off.
    func stop(log: @escaping Log) async throws
    /// Powers the host off immediately.
    func kill() async throws
    func restart(log: @escaping Log) async throws
    /// Removes the host and its resources. Missing ones are ignored.
    func remove(log: @escaping Log) async throws

    /// A root shell for provisioning.
    func shell() async throws -> any GuestShell
    /// True if provisioning sets up the login account; false leaves the host's accounts unchanged.
    var managesLogin: Bool { get }
    /// This computer's address on the lab network, where the image registry listens; nil if the machine is not on that network.
    func gateway() async throws -> String?

    /// The command that opens the serial console; nil if there is none.
    var consoleCommand: Command? { get }
    /// The last lines of the serial console, for error messages; nil if unavailable.
    func consoleTail() async -> String?

    /// Changes the host's size. Takes effect at its next start.
    ///
    /// - Returns: the new configuration; nil if the driver cannot resize hosts.
    func resize(memoryMiB: Int?, cpus: Int?) async throws -> DriverConfiguration?
    /// Digest of the running swarmd with its units, empty if unknown; nil if the host does not run swarmd.
    func runningSwarmd() async throws -> String?
    /// Replaces the swarmd of a running host if it differs from the one on this computer.
    ///
    /// - Returns: the new configuration; nil if nothing has changed.
    func updateSwarmd(log: @escaping Log) async throws -> DriverConfiguration?
}

extension Driver {
    var managesLogin: Bool { false }
    func gateway() async throws -> String? { nil }
    var consoleCommand: Command? { nil }
    func consoleTail() async -> String? { nil }
    func resize(memoryMiB: Int?, cpus: Int?) async throws -> DriverConfiguration? { nil }
    func runningSwarmd() async throws -> String? { nil }
    func updateSwarmd(log: @escaping Log) async throws -> DriverConfiguration? { nil }
}

/// A Docker endpoint that is managed elsewhere. Only its URL is known.
struct NoneDriver: Driver {
    func state() async throws -> MachineState { .running }
    func start(log: @escaping Log) async throws { throw unsupported("started") }
    func stop(log: @escaping Log) async throws { throw unsupported("stopped") }
    func kill() async throws { throw unsupported("killed") }
    func restart(log: @escaping Log) async throws { throw unsupported("restarted") }
    func remove(log: @escaping Log) async throws {}
    func shell() async throws -> any GuestShell { throw unsupported("provisioned") }

    private func unsupported(_ action: String) -> MachineError { .failed("hosts without a driver cannot be \(action)") }
}

/// An existing host, reached over SSH.
struct GenericDriver: Driver {
    let client: SSHClient
    let enginePort: Int

    /// Tries the engine's port first. An SSH server locks out clients that often connect without logging in (sshd_config(5),
    /// `PerSourcePenalties`).
    func state() async throws -> MachineState {
        if await TCPProbe.connects(host: client.host, port: enginePort, timeout: .seconds(2)) { return .running }
        return await client.isAnswered(within: .seconds(5)) ? .running : .stopped
    }

    func start(log: @escaping Log) async throws { throw unsupported("start") }
    func stop(log: @escaping Log) async throws { throw unsupported("stop") }
    func kill() async throws { throw unsupported("kill") }
    func restart(log: @escaping Log) async throws {
        // The reboot interrupts the connection, so the command's status is meaningless.
        _ = try await SSHShell(client: client).run("systemctl reboot", timeout: .seconds(30))
    }
    func remove(log: @escaping Log) async throws {}
    func shell() async throws -> any GuestShell { SSHShell(client: client) }

    private func unsupported(_ verb: String) -> MachineError { .failed("generic driver does not support \(verb)") }
}

extension MachineError {
    /// The end of an error after which a new machine is removed.
    static let keepingAdvice = #"To examine the machine, create it with "machine create --keep-on-failure"."#
}
