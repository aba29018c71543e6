import Glibc
import NFTables
import NetworkNamespaces

@testable import SwarmAgentTests

extension NetworkNamespace {
    /// Returns a program that runs in this namespace.
    func program(_ name: String) -> FilterProgram {
        FilterProgram(["nsenter", "--net=\(path)", name], timeLimit: .seconds(20))
    }

    /// Runs a shell script in this namespace.
    @discardableResult
    func run(_ script: String) async throws -> String {
        let outcome = try await program("sh").run(["-ec", script])
        guard outcome.succeeded else { throw FixtureError("\(script): \(outcome.errorText)") }
        return outcome.text
    }

    /// Creates a socket that stays in this namespace.
    func socket(_ kind: __socket_type, protocol number: Int = 0) throws -> Int32 {
        let descriptor = try run { Glibc.socket(AF_INET, Int32(kind.rawValue | SOCK_CLOEXEC.rawValue), Int32(number)) }
        guard descriptor >= 0 else { throw FixtureError("no socket in a namespace: errno \(errno)") }
        return descriptor
    }
}

struct FixtureError: Error {
    var text: String
    init(_ text: String) { self.text = text }
}

private final class ThreadBody: Sendable {
    let run: @Sendable () -> Void
    init(_ run: @escaping @Sendable () -> Void) { self.run = run }
}

func startThread(_ run: @escaping @Sendable () -> Void) -> pthread_t {
    var thread = pthread_t()
    pthread_create(
        &thread, nil,
        { argument in
            if let argument { Unmanaged<ThreadBody>.fromOpaque(argument).takeRetainedValue().run() }
            return nil
        }, Unmanaged.passRetained(ThreadBody(run)).toOpaque())
    return thread
}
