import GRPCCore
import SwarmModel

extension WireVersions {
    public static let current = WireVersions.with {
        $0.oldest = SwarmVersion.current.number
        $0.newest = SwarmVersion.current.number
    }

    /// Checks that the sender has this swarmd's version.
    public func requireCurrent() throws(UnsupportedVersion) {
        guard self == .current else { throw .otherRelease }
    }
}

extension UnsupportedVersion: RPCErrorConvertible {
    public var rpcErrorCode: RPCError.Code { .permissionDenied }
    public var rpcErrorMessage: String { description }
}
