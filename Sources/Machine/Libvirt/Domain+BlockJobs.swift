internal import CLibvirt

extension Domain {
    /// Starts a job that writes frozen layers of a disk into a lower one, and then takes them out of the disk's backing chain.
    ///
    /// - Parameters:
    ///   - disk: its target, for example `vda`.
    ///   - top: the path of the highest of these layers. Its file remains.
    ///   - base: the path of the layer that receives them.
    public func startBlockCommit(of disk: String, top: String, base: String) throws(LibvirtError) {
        try check(virDomainBlockCommit(handle, disk, base, top, 0, 0), "merge layers of disk \(disk) of domain \(name)")
    }

    /// Returns true while a job works on a disk of the active domain.
    public func hasBlockJob(on disk: String) throws(LibvirtError) -> Bool {
        var info = virDomainBlockJobInfo()
        return try checkBool(virDomainGetBlockJobInfo(handle, disk, &info, 0), "ask for jobs on disk \(disk) of domain \(name)")
    }
}
