internal import CLibvirt

extension Domain {
    /// Starts a job that writes frozen layers of a disk into a lower one, and then takes them out of the disk's backing chain.
    ///
    /// - Parameters:
    ///   - disk: its target, for example `vda`.
    ///   - top: the path of the highest of these layers. Its file remains.
    ///   - base: the path of the layer that receives them.
    public func startBlockCommit(of disk: String, top: String, base: String) throws(LibvirtError) {
        // After a job that has finished, `top` is no longer in the chain.
        try change(
            virDomainBlockCommit(handle, disk, base, top, 0, 0),
            done: [.operationUnsupported, .blockJobActive, .operationInvalid, .invalidArgument],
            "merge layers of disk \(disk) of domain \(name)")
    }

    /// Returns the progress of the job on a disk of the active domain, in arbitrary units; nil if there is no job.
    public func blockJobProgress(on disk: String) throws(LibvirtError) -> UInt64? {
        var info = virDomainBlockJobInfo()
        let operation = "ask for jobs on disk \(disk) of domain \(name)"
        return try checkBool(virDomainGetBlockJobInfo(handle, disk, &info, 0), operation) ? info.cur : nil
    }
}
