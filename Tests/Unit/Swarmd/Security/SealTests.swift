import Foundation
import Testing

@testable import SwarmSecurity

@Suite struct SealTests {
    private let key = DataKey()
    private let value = Data("correct horse battery staple".utf8)

    @Test func `a value is bound to its key in the store`() throws {
        let seal = Seal(key: key)
        let sealed = try seal.seal(value, storeKey: "/secrets/a")
        #expect(sealed.count == value.count + Seal.overhead)
        #expect(sealed.range(of: value) == nil)
        #expect(try seal.open(sealed, storeKey: "/secrets/a") == value)
        #expect(refusal { try seal.open(sealed, storeKey: "/secrets/b") } == .tamperedSeal)
    }

    @Test func `the same value is encrypted differently each time`() throws {
        let seal = Seal(key: key)
        let all = try Set((0..<100).map { _ in try seal.seal(value, storeKey: "k") })
        #expect(all.count == 100)
    }

    @Test func `an empty value can be encrypted`() throws {
        let seal = Seal(key: key)
        #expect(try seal.open(seal.seal(Data(), storeKey: "k"), storeKey: "k").isEmpty)
    }

    @Test func `every modified bit is detected`() throws {
        let seal = Seal(key: key)
        let sealed = try seal.seal(value, storeKey: "k")
        for index in sealed.indices {
            var changed = sealed
            changed[index] ^= 1 << (index % 8)
            #expect(refusal { try seal.open(changed, storeKey: "k") } != nil)
        }
        for length in 0..<sealed.count {
            #expect(refusal { try seal.open(sealed.prefix(length), storeKey: "k") } != nil)
        }
        #expect(refusal { try seal.open(sealed + [0], storeKey: "k") } == .tamperedSeal)
    }

    @Test func `old values remain readable during a key rotation`() throws {
        let old = Seal(key: key)
        let sealedBefore = try old.seal(value, storeKey: "k")
        let newKey = DataKey()
        let rotating = Seal(key: newKey, older: [key])
        #expect(try rotating.open(sealedBefore, storeKey: "k") == value)
        let sealedAfter = try rotating.seal(value, storeKey: "k")
        #expect(try Seal(key: newKey).open(sealedAfter, storeKey: "k") == value)
        #expect(refusal { try Seal(key: newKey).open(sealedBefore, storeKey: "k") } == .unknownSealKey)
    }

    @Test func `several keys are saved as one`() throws {
        let keys = DataKeys(DataKey(), older: [DataKey(), key])
        #expect(DataKeys(bytes: keys.bytes) == keys)
        // As saved by a manager whose keys were never replaced.
        #expect(DataKeys(bytes: key.bytes) == DataKeys(key))
        for count in [0, 31, 33, 63, 32 * 5] { #expect(DataKeys(bytes: Data(count: count)) == nil) }
        #expect(try Seal(keys).open(Seal(key: key).seal(value, storeKey: "k"), storeKey: "k") == value)
    }

    @Test func `the error names the missing key and the store key`() throws {
        let sealed = try Seal(key: key).seal(value, storeKey: "/secrets/a")
        do {
            _ = try Seal(key: DataKey()).open(sealed, storeKey: "/secrets/a")
            Issue.record("another key opened it")
        } catch let error as SecurityError {
            #expect(error.message.contains("/secrets/a"))
            #expect(error.message.contains("\(key)".dropFirst("DataKey(".count).dropLast()))
        }
    }

    @Test func `data keys have 32 bytes and do not appear in logs`() throws {
        #expect(key.bytes.count == 32)
        #expect(DataKey(bytes: key.bytes) == key)
        #expect(DataKey(bytes: key.bytes.dropLast()) == nil)
        #expect(DataKey() != DataKey())
        #expect(!"\(key)".contains(key.bytes.prefix(4).map { String(format: "%02x", $0) }.joined()))
    }
}
