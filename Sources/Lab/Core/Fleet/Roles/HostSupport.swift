import Foundation
import MachineCore
import MachineModel

/// Describes the host of the machines.
public protocol HostSupport: Sendable {
    /// Checks that machines with this orchestrator can be created.
    ///
    /// - Throws: an error that says what is missing.
    func check(_ orchestrator: Orchestrator) throws

    /// True if this computer should use containers, because it has to emulate virtual machines.
    func shouldBeLight() async -> Bool

    /// Returns what light machines can do on this computer's kernel.
    func kernelSupport() async -> KernelSupport

    /// The kernel, processor and microcode of this computer, on which saved memory depends; nil if machines are emulated.
    var processor: String? { get }

    /// The variables with which `docker-machine` finds these machines, in commands and shells on the host.
    var hostVariables: [String: String] { get }

    /// The machines' addresses and subnets, for `NO_PROXY`: no proxy reaches them.
    func directAddresses() async -> [String]

    /// The folder with the settings of this computer's Docker client, which gets a context for each lab; nil for none.
    var dockerConfiguration: URL? { get }
}

extension HostSupport {
    public func kernelSupport() async -> KernelSupport { .complete }
}
