import MachineModel

/// Applies the faults that the host maintains.
public protocol MachineHolds: Sendable {
    /// Begins these holds of a virtual machine, and ends all others. Does nothing if it is off.
    func hold(_ name: String, _ holds: Set<Hold>, log: @escaping @Sendable (String) -> Void) async throws

    /// Returns the holds that a virtual machine really has.
    func holds(of name: String) async throws -> Set<Hold>

    /// Starts a process that outlives this one, and calls ``FaultList/endHoldsInTime()`` for a lab.
    func startFaultTimer(for lab: String) async throws
}
