import MachineModel

/// Installs and replaces software on machines.
public protocol MachineSoftware: Sendable {
    /// Runs the scripts that ``MachineLifecycle/create(_:log:)`` has deferred.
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

    /// Downloads and checks a cloud image, so that ``MachineLifecycle/create(_:log:)`` finds it.
    func fetch(_ system: SystemSource, log: @escaping @Sendable (String) -> Void) async throws
}
