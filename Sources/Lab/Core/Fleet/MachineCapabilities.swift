import LabFile

/// The abilities of a lab's machines. Code above the fleet asks for one of these instead of the kind of machine.
public struct MachineCapabilities: Sendable, Equatable {
    /// The kind of machine, for messages.
    public let name: String
    /// True if a snapshot contains the memory, so that processes continue after a rewind. Otherwise a rewind is a reboot.
    public let savesMemory: Bool
    /// True if each machine has its own kernel, with its own clock and a page cache that a power failure loses.
    public let hasOwnKernel: Bool
    /// True if the CPU may be emulated, which slows every response.
    public let mayBeEmulated: Bool

    static let virtual = MachineCapabilities(name: "virtual", savesMemory: true, hasOwnKernel: true, mayBeEmulated: true)
    static let light = MachineCapabilities(name: "light", savesMemory: false, hasOwnKernel: false, mayBeEmulated: false)

    /// Returns the time limit that suits the slowest CPU that the machines may have.
    package func timeout(native: Duration, emulated: Duration) -> Duration { mayBeEmulated ? emulated : native }
}

extension Topology {
    public var capabilities: MachineCapabilities { isLight ? .light : .virtual }
}

extension LabSettings {
    public var capabilities: MachineCapabilities { isLight ? .light : .virtual }
}
