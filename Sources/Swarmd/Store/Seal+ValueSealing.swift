import FoundationEssentials
import SwarmSecurity

extension Seal: ValueSealing {
    public func seal(_ value: Data, key: String, revision: UInt64?) throws -> Data {
        try seal(value, storeKey: key, revision: revision)
    }
    public func open(_ sealed: Data, key: String) throws -> Data { try open(sealed, storeKey: key) }
    public func revision(in sealed: Data) -> UInt64? { Seal.revision(in: sealed) }
}

extension DataKeyRing: ValueSealing {
    public func seal(_ value: Data, key: String, revision: UInt64?) throws -> Data {
        try Seal(keys).seal(value, storeKey: key, revision: revision)
    }
    public func open(_ sealed: Data, key: String) throws -> Data { try Seal(keys).open(sealed, storeKey: key) }
    public func revision(in sealed: Data) -> UInt64? { Seal.revision(in: sealed) }
}
