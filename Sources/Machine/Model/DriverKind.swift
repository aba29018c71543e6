/// The driver that a `--driver` name selects.
///
/// Several names select libvirt, so that scripts written for docker-machine go on working. `config.json` and `ls` keep the name
/// that the user gave.
public enum DriverKind: Sendable, Equatable {
    /// A virtual machine or a container on libvirt.
    case libvirt
    /// An existing host, reached over SSH.
    case generic
    /// An existing Docker endpoint, of which only the URL is known.
    case none

    public static let defaultName = "libvirt"
    /// Selects containers. With `create --light`, every other name of libvirt does so, too.
    public static let containerName = "lxc"
    public static let libvirtNames = ["libvirt", "kvm", "kvm2", "qemu", "virtualbox", "hyperv", containerName]
    /// Every name that `create --driver` accepts.
    public static let allNames = libvirtNames + ["generic", "none"]

    /// - Throws: `MachineError.driverNotFound`.
    public init(name: String) throws(MachineError) {
        switch name {
        case "generic": self = .generic
        case "none": self = .none
        case _ where Self.libvirtNames.contains(name): self = .libvirt
        default: throw .driverNotFound(name)
        }
    }
}
