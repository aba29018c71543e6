import Foundation
import Testing

/// Fails a test that cannot run here. A skipped test would look like a passed one.
public struct Requirement: TestTrait, SuiteTrait {
    private let isMet: Bool
    private let advice: Comment

    public var isRecursive: Bool { true }

    public func prepare(for test: Test) async throws { try #require(isMet, advice) }

    /// Root privileges, to create network namespaces.
    static let root = Requirement(isMet: geteuid() == 0, advice: "needs root: run make test TIER=integration")
    /// A test environment with libvirt.
    static let libvirt = Requirement(
        isMet: isSet("SWARMLAB_BED"), advice: "needs libvirt in a test environment: run make test TIER=machine")
    /// A test environment for several machines.
    static let hosts = Requirement(
        isMet: isSet("NODES"), advice: "needs machines in a test environment: run make test TIER=swarm")

    private static func isSet(_ variable: String) -> Bool { ProcessInfo.processInfo.environment[variable] != nil }
}

extension Trait where Self == Requirement {
    /// Fails the test without root privileges.
    public static var needsRoot: Self { .root }
    /// Fails the test outside of the tier `machine`.
    public static var needsLibvirt: Self { .libvirt }
    /// Fails the test outside of the tier `swarm`.
    public static var needsHosts: Self { .hosts }
}
