import Glibc
import IPAddresses
import Logging
import Testing

@testable import SwarmAgent

/// A closed port may stay bound for a moment, so these tests wait for it: while another test starts a program, the child process has
/// copies of all sockets.
struct PortReservationsTests {
    /// 127.77.0.1, in network byte order.
    private let address: UInt32 = 0x0100_4d7f
    private let logger = Logger(label: "ports") { _ in SwiftLogNoOpLogHandler() }

    /// Opens a listening socket, as another program would.
    private func listener(_ port: UInt16, _ kind: __socket_type = SOCK_STREAM) -> Int32? {
        let descriptor = socket(AF_INET, Int32(kind.rawValue | SOCK_CLOEXEC.rawValue), 0)
        var one: Int32 = 1
        if kind == SOCK_STREAM { setsockopt(descriptor, SOL_SOCKET, SO_REUSEADDR, &one, socklen_t(MemoryLayout<Int32>.size)) }
        var name = sockaddr_in()
        name.sin_family = sa_family_t(AF_INET)
        name.sin_port = port.bigEndian
        name.sin_addr.s_addr = address
        let bound = withUnsafePointer(to: &name) {
            $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                bind(descriptor, $0, socklen_t(MemoryLayout<sockaddr_in>.size))
            }
        }
        if bound == 0 && (kind == SOCK_DGRAM || listen(descriptor, 1) == 0) { return descriptor }
        close(descriptor)
        return nil
    }

    @Test func `other programs cannot use a published port`() async throws {
        let (tcp, udp) = (PublishedPort(transport: .tcp, number: 20_081), PublishedPort(transport: .udp, number: 20_081))
        var reservations = PortReservations(address: address, logger: logger)
        reservations.reserve([tcp, udp])
        #expect(reservations.occupied.isEmpty)
        #expect(listener(20_081) == nil)
        #expect(listener(20_081, SOCK_DGRAM) == nil)

        reservations.release(except: [tcp])
        #expect(listener(20_081) == nil)
        close(try await WorkerFixture.wait("the UDP port") { listener(20_081, SOCK_DGRAM) })

        reservations.release(except: [])
        close(try await WorkerFixture.wait("the TCP port") { listener(20_081) })
    }

    @Test func `a port in use is reserved once it is free`() async throws {
        let port = PublishedPort(transport: .tcp, number: 20_082)
        let other = try #require(listener(20_082))
        var reservations = PortReservations(address: address, logger: logger)
        reservations.reserve([port])
        #expect(reservations.occupied == [port])
        reservations.reserve([port])
        let isReleased = reservations.reserveReleased()
        #expect(!isReleased && reservations.occupied == [port])

        close(other)
        _ = try await WorkerFixture.wait("the port") { reservations.reserveReleased() ? true : nil }
        #expect(reservations.occupied.isEmpty)
        #expect(listener(20_082) == nil)
    }

    /// Many hosts have a DNS server at 127.0.0.53, which must not keep services from publishing port 53.
    @Test(arguments: [SOCK_STREAM, SOCK_DGRAM])
    func `a program at a single address does not occupy the whole port`(_ kind: __socket_type) async throws {
        let port = PublishedPort(transport: kind == SOCK_STREAM ? .tcp : .udp, number: 20_084)
        let other = try #require(listener(20_084, kind))
        var reservations = PortReservations(logger: logger)
        reservations.reserve([port])
        #expect(reservations.occupied.isEmpty && reservations.shared == [port: [IPv4Address(0x7f4d_0001)]])
        close(other)
        let isReleased = reservations.reserveReleased()
        #expect(!isReleased, "a DNS server that restarts needs its address again")
        _ = try await WorkerFixture.wait("the port") {
            reservations.reserve([port])
            return reservations.shared.isEmpty && reservations.occupied.isEmpty ? true : nil
        }
        #expect(listener(20_084, kind) == nil)
    }

    @Test func `a port that is no longer published is forgotten`() throws {
        let port = PublishedPort(transport: .udp, number: 20_083)
        let other = try #require(listener(20_083, SOCK_DGRAM))
        defer { close(other) }
        var reservations = PortReservations(address: address, logger: logger)
        reservations.reserve([port])
        #expect(reservations.occupied == [port])
        reservations.release(except: [])
        #expect(reservations.occupied.isEmpty)
    }
}
