import Foundation
import MachineCore
import MachineHost
import MachineModel
import MachineRegistry
import Processes

/// Receives the output of a running command as it arrives, on any thread.
public typealias OutputHandler = @Sendable (Processes.OutputStream, Data) -> Void

/// Exit status (128 + N after signal N) and output of a command.
public typealias CommandResult = Processes.CommandResult

/// Creates and controls the machines of labs. `LibvirtFleet` uses libvirt; tests use machines in memory.
///
/// All operations may run concurrently on different machines. Errors have descriptions for users: what failed, why and what to
/// do next.
public protocol Fleet: Sendable {
    /// All machines in the store, in name order, including those outside of labs.
    func machines() async throws -> [FleetMachine]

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

    /// Creates and starts a machine, and returns when its engine responds. `log` receives progress, one line at a time. If it
    /// throws or is cancelled, nothing of the machine remains.
    func create(_ request: CreateRequest, log: @escaping @Sendable (String) -> Void) async throws

    /// Runs the scripts that ``create(_:log:)`` has deferred.
    func finishProvisioning(_ request: CreateRequest, log: @escaping @Sendable (String) -> Void) async throws

    /// Applies the whole provisioning to a running machine.
    func provisionAgain(_ request: CreateRequest, log: @escaping @Sendable (String) -> Void) async throws

    /// Returns the running machines whose swarmd differs from the one on this host.
    func withOtherSwarmd(among names: [String]) async -> [String]

    /// Replaces swarmd in machines together by the one on this host. If that one does not start, a machine continues with its own.
    func updateSwarmd(_ names: [String]) async throws

    /// Changes the engine of a running machine, and returns its version. If it does not start, the machine continues with its own.
    func changeEngine(of name: String, to engine: EngineSource) async throws -> String

    /// Downloads or unpacks an engine, so that ``changeEngine(of:to:)`` finds it.
    func fetch(_ engine: EngineSource, log: @escaping @Sendable (String) -> Void) async throws

    /// Downloads and checks a cloud image, so that ``create(_:log:)`` finds it.
    func fetch(_ system: SystemSource, log: @escaping @Sendable (String) -> Void) async throws

    /// The last lines of a machine's serial console; nil if they cannot be read.
    func consoleTail(of name: String) async -> String?

    /// Starts a stopped machine and returns when its engine responds.
    func start(_ name: String) async throws

    /// Makes a running machine usable: finishes an interrupted start, and starts the server of its shared folders if that has ended.
    ///
    /// - Returns: true if it has its folders again.
    func revive(_ name: String) async throws -> Bool

    /// Shuts a machine down gracefully.
    func stop(_ name: String) async throws

    /// Cuts the power of a machine.
    func kill(_ name: String) async throws

    /// Begins these holds of a virtual machine, and ends all others. Does nothing if it is off.
    func hold(_ name: String, _ holds: Set<Hold>, log: @escaping @Sendable (String) -> Void) async throws

    /// Returns the holds that a virtual machine really has.
    func holds(of name: String) async throws -> Set<Hold>

    /// Starts a process that outlives this one, and calls ``FaultList/endHoldsInTime()`` for a lab.
    func startFaultTimer(for lab: String) async throws

    /// Cuts the power of a virtual machine, and boots it from its disks in a checkpoint. Returns when its engine responds.
    func restore(_ name: String, from checkpoint: String) async throws

    /// Removes a machine with its disks and its part of all checkpoints. If the machine does not exist, removes only
    /// what an interrupted creation has left.
    func remove(_ name: String) async throws

    /// Saves the memory of running machines to disk, all at the same instant, and stops them.
    func suspend(_ names: [String]) async throws

    /// Resumes suspended machines together and returns when their engines respond.
    func resume(_ names: [String], log: @escaping @Sendable (String) -> Void) async throws

    /// Saves memory, devices and disks of machines, all at the same instant. Running machines keep running, and of those that are off
    /// only the disk is saved. If it throws or is cancelled, an incomplete checkpoint may remain.
    func checkpoint(_ checkpoint: String, of machines: [String]) async throws

    /// Returns machines to a checkpoint, whatever their state. Those that were off are off again. Keeps the checkpoint.
    ///
    /// - Parameter unresponsive: the machines whose engines need not answer afterwards.
    func rewind(to checkpoint: String, of machines: [String], unresponsive: [String], log: @escaping @Sendable (String) -> Void)
        async throws

    /// Removes a checkpoint, complete or not. Does nothing if it does not exist.
    func removeCheckpoint(_ checkpoint: String, of machines: [String], log: @escaping @Sendable (String) -> Void) async throws

    /// Nil if the machines cannot be kept in the cache.
    var parking: (any MachineParking)? { get }

    /// Runs a command as `docker-machine ssh NAME` does: in the login shell of the user `docker`.
    ///
    /// - Throws: ``CommandTimedOut`` after `timeout`, or another error if the machine cannot be reached. A failed command is
    ///   not an error; see its exit status.
    func run(
        _ command: String, on name: String, input: Data?, timeout: Duration,
        output: @escaping OutputHandler
    ) async throws -> CommandResult

    /// Runs a command as ``run(_:on:input:timeout:output:)`` does, but keeps none of its output. Returns its exit status.
    func stream(_ command: String, on name: String, timeout: Duration, output: @escaping OutputHandler) async throws -> Int32

    /// The variables with which `docker-machine` finds these machines, in commands and shells on the host.
    var hostVariables: [String: String] { get }

    /// Runs a command on the host with `bash -c`.
    ///
    /// - Throws: ``CommandTimedOut`` after `timeout`.
    func runOnHost(
        _ command: String, directory: URL, environment: LabEnvironment, input: Data?, timeout: Duration,
        output: @escaping OutputHandler
    ) async throws -> CommandResult

    /// Adds the images of an archive to the registry from which the machines pull.
    ///
    /// - Parameter lab: the lab whose machines get them; nil for all machines.
    func loadImages(_ archive: URL, for lab: String?) async throws -> [LoadedImage]

    /// Returns a line that names the stand-ins, if machines get them in place of public images.
    func standInNotice(for order: ImageOrder) async -> String?

    /// Returns a line that names the stand-ins that these machines got because Docker Hub could not be reached.
    func standInNotice(about machines: [String]) -> String?

    /// Downloads an image, so that the machines of a lab can pull it without a network.
    ///
    /// - Returns: the name under which they pull it from the cache; nil if that is its own.
    func prefetch(_ image: String, for lab: String, order: ImageOrder, access: RegistryAccess) async throws -> String?

    /// Returns a text that changes whenever the name of a published image stands for another one; nil if it cannot be had.
    func version(ofImage image: String, for lab: String, order: ImageOrder, access: RegistryAccess) async throws -> String?

    /// Closes a network, or changes its policy. It need not exist yet.
    ///
    /// - Parameter members: the machines that may be on it already.
    func close(network: String, of members: [String], with policy: NetworkPolicy) async throws

    /// Restores the rules and the guard of a closed network if they are gone.
    func verify(network: String) async throws

    func open(network: String) async throws

    /// Returns what the machines of a closed network have tried to reach since an instant.
    func refusals(in network: String, since: Date) async throws -> Set<Refusal>

    /// The machines' addresses and subnets, for `NO_PROXY`: no proxy reaches them.
    func directAddresses() async -> [String]

    /// The variables that point a Docker client at the machine: `DOCKER_HOST`, `DOCKER_TLS_VERIFY`, `DOCKER_CERT_PATH` and
    /// `DOCKER_MACHINE_NAME`.
    func environment(of name: String) async throws -> [String: String]

    /// The folder with the settings of this computer's Docker client, which gets a context for each lab; nil for none.
    var dockerConfiguration: URL? { get }

    /// The section of an ssh_config(5) for a machine, also for one that is off.
    func sshConfiguration(of name: String) async throws -> String

    /// Attaches the terminal to a shell on the machine and returns the shell's exit status.
    func shell(on name: String, asRoot: Bool) async throws -> Int32

    /// Runs a command with this program's standard input, and returns its exit status.
    func runAttached(_ command: String, on name: String, output: @escaping OutputHandler) async throws -> Int32

    /// The swarm API of the machine's engine.
    func swarm(of name: String) async throws -> any SwarmClient
}

extension Fleet {
    public var parking: (any MachineParking)? { nil }

    public func kernelSupport() async -> KernelSupport { .complete }

    public func stream(_ command: String, on name: String, timeout: Duration, output: @escaping OutputHandler) async throws
        -> Int32
    {
        try await run(command, on: name, input: nil, timeout: timeout, output: output).status
    }

    /// Runs the command without input, for fleets that have no terminal.
    public func runAttached(_ command: String, on name: String, output: @escaping OutputHandler) async throws -> Int32 {
        try await run(command, on: name, input: nil, timeout: .seconds(86400), output: output).status
    }

    /// Attaches the terminal to a shell of the user `docker`.
    public func shell(on name: String) async throws -> Int32 { try await shell(on: name, asRoot: false) }
}
