/// The machines of one store, by role. `LibvirtFleet` uses libvirt; tests use machines in memory.
///
/// All operations may run concurrently on different machines. Errors have descriptions for users: what failed, why and what to
/// do next.
public protocol Fleet: Sendable {
    var lifecycle: any MachineLifecycle { get }
    var power: any MachinePower { get }
    var software: any MachineSoftware { get }
    var snapshots: any MachineSnapshots { get }
    var faults: any MachineHolds { get }
    var shells: any Shells { get }
    var engines: any EngineAccess { get }
    var images: any ImageSupply { get }
    var networks: any NetworkControl { get }
    var host: any HostSupport { get }
}

/// A fleet that implements all roles itself.
public protocol FleetDriver: Fleet, MachineLifecycle, MachinePower, MachineSoftware, MachineSnapshots, MachineHolds, Shells,
    EngineAccess, ImageSupply, NetworkControl, HostSupport
{}

extension FleetDriver {
    public var lifecycle: any MachineLifecycle { self }
    public var power: any MachinePower { self }
    public var software: any MachineSoftware { self }
    public var snapshots: any MachineSnapshots { self }
    public var faults: any MachineHolds { self }
    public var shells: any Shells { self }
    public var engines: any EngineAccess { self }
    public var images: any ImageSupply { self }
    public var networks: any NetworkControl { self }
    public var host: any HostSupport { self }
}

/// A copy of a fleet in which single roles can be replaced.
package struct ComposedFleet: Fleet {
    package var lifecycle: any MachineLifecycle
    package var power: any MachinePower
    package var software: any MachineSoftware
    package var snapshots: any MachineSnapshots
    package var faults: any MachineHolds
    package var shells: any Shells
    package var engines: any EngineAccess
    package var images: any ImageSupply
    package var networks: any NetworkControl
    package var host: any HostSupport

    package init(_ fleet: any Fleet) {
        lifecycle = fleet.lifecycle
        power = fleet.power
        software = fleet.software
        snapshots = fleet.snapshots
        faults = fleet.faults
        shells = fleet.shells
        engines = fleet.engines
        images = fleet.images
        networks = fleet.networks
        host = fleet.host
    }
}
