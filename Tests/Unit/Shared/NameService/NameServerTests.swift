import IPAddresses
import Logging
import NIOCore
import NIOPosix
import SeededRandom
import Testing

@testable import NameService

/// Queries over UDP and TCP.
@Suite(.timeLimit(.minutes(5)))
struct NameServerTests {
    /// Returns as many addresses as the first label of the name says.
    private static let counting = FixedNames { question, _ in
        let count = question.name.key?.split(separator: ".").first.flatMap { UInt32($0) } ?? 0
        return .records((0..<count).map { Record(question.name, .a(IPv4Address($0)), timeToLive: 2) })
    }

    @Test(arguments: [Transport.datagram, .stream])
    func `each result has its response code`(_ transport: Transport) async throws {
        let source = FixedNames { question, client in
            switch question.name.key {
            case "here": .records([Record(question.name, .a(client), timeToLive: 2)])
            case "empty": .records([])
            case "gone": .noSuchName
            case "outside": .forward([])
            default: .refused
            }
        }
        try await ServerFixture.with(source) { fixture in
            let here = try #require(await fixture.ask("HeRe", by: transport, from: "127.0.0.7"))
            #expect(here.id == 0x4711)
            #expect(
                here.flags.isResponse && here.flags.isAuthoritative && here.flags.wantsRecursion && here.flags.offersRecursion)
            #expect(here.answers.map(\.data) == [.a(IPv4Address(0x7F00_0007))])
            #expect(here.questions.first?.name.wire == DomainName("HeRe")?.wire)
            #expect(here.extensions == nil)
            let empty = try #require(await fixture.ask("empty", .aaaa, by: transport, payload: 1232))
            #expect(empty.flags.code == .noError && empty.answers.isEmpty)
            #expect(empty.extensions?.payload == 4096)
            for (name, code) in [("gone", ResponseCode.nameError), ("outside", .serverFailure), ("other", .refused)] {
                let answer = try #require(await fixture.ask(name, by: transport))
                #expect(answer.flags.code == code)
                #expect(answer.answers.isEmpty)
            }
        }
    }

    @Test func `large responses are truncated over UDP, not over TCP`() async throws {
        try await ServerFixture.with(Self.counting) { fixture in
            let plain = try #require(await fixture.ask("200.x"))
            #expect(plain.flags.isTruncated)
            #expect((20..<32).contains(plain.answers.count))
            let larger = try #require(await fixture.ask("200.x", payload: 4096))
            #expect(!larger.flags.isTruncated)
            #expect(larger.answers.count == 200)
            // UDP responses have 512 to 4096 bytes, whatever the client asks for.
            #expect(try await fixture.ask("20.x", payload: 5)?.answers.count == 20)
            #expect(try await fixture.ask("1000.x", payload: 65535)?.flags.isTruncated == true)
            let whole = try #require(await fixture.ask("1000.x", by: .stream))
            #expect(!whole.flags.isTruncated)
            #expect(whole.answers.count == 1000)
        }
    }

    @Test func `malformed queries get an error code or no response`() async throws {
        try await ServerFixture.with(Self.counting) { fixture in
            let codes = try await blocking {
                let client = try fixture.client()
                var query = Array(try Client.query("1.x").encode().readableBytesView)
                // No response without an ID, and none to a response.
                try client.send(Array(query[..<11]))
                query[2] |= 0x80
                try client.send(query)
                query[2] &= 0x7F
                var codes: [ResponseCode?] = []
                func receive() throws {
                    codes.append(try client.receive().map { try Message(reading: $0) }?.flags.code)
                }
                // Truncated after the header.
                try client.send(Array(query[..<14]))
                try receive()
                // An unsupported operation.
                query[2] |= 5 << 3
                try client.send(query)
                try receive()
                // No question, and two questions.
                var message = try Client.query("1.x")
                message.questions = []
                codes.append(try client.ask(message)?.flags.code)
                message.questions = try Client.query("1.x").questions + Client.query("2.x").questions
                codes.append(try client.ask(message)?.flags.code)
                return codes
            }
            #expect(codes == [.formatError, .notImplemented, .formatError, .formatError])
            // An unsupported EDNS version: BADVERS.
            let answer = try await blocking {
                var message = try Client.query("1.x", payload: 1232)
                message.extensions?.version = 1
                return try fixture.client().ask(message)
            }
            #expect(answer?.extensions?.upperCode == 1)
            #expect(answer?.answers == [])
        }
    }

    @Test(arguments: [Transport.datagram, .stream])
    func `the server survives random bytes`(_ transport: Transport) async throws {
        try await ServerFixture.with(Self.counting) { fixture in
            try await blocking {
                var random = SeededRandom(seed: 3)
                let valid = Array(try Client.query("1.x", payload: 1232).encode().readableBytesView)
                for _ in 0..<300 {
                    let client = try fixture.client(transport)
                    var bytes = valid
                    if Bool.random(using: &random) {
                        bytes = (0..<Int.random(in: 1...600, using: &random)).map { _ in UInt8.random(in: 0...255, using: &random)
                        }
                    } else {
                        bytes[Int.random(in: 0..<bytes.count, using: &random)] ^= 1 << UInt8.random(in: 0...7, using: &random)
                    }
                    if Bool.random(using: &random) { try client.send(bytes) } else { try client.sendAsIs(bytes) }
                }
            }
            // The test's own connections have to close before there is room again.
            var answer: Message?
            for _ in 0..<50 where answer == nil { answer = try? await fixture.ask("3.x", by: transport) }
            #expect(answer?.answers.count == 3)
        }
    }

    @Test func `a connection can carry many queries`() async throws {
        try await ServerFixture.with(Self.counting) { fixture in
            try await blocking {
                let client = try fixture.client(.stream)
                for count in 1...20 {
                    #expect(try client.ask("\(count).x", id: UInt16(count))?.answers.count == count)
                }
                // Several queries at once, in one piece and byte by byte.
                var bytes: [UInt8] = []
                for count in 1...3 {
                    let query = try Client.query("\(count).x", id: UInt16(count)).encode()
                    bytes += [0, UInt8(query.readableBytes)] + query.readableBytesView
                }
                try client.sendAsIs(bytes)
                for count in 1...3 {
                    let answer = try #require(try client.receive())
                    let id = try Message(reading: answer).id
                    #expect(id == UInt16(count))
                }
                for byte in bytes { try client.sendAsIs([byte]) }
                // A client that closes its write side still gets the responses.
                client.endSending()
                for count in 1...3 {
                    let answer = try #require(try client.receive())
                    let id = try Message(reading: answer).id
                    #expect(id == UInt16(count))
                }
                #expect(try client.receive() == nil)
            }
        }
    }

    @Test func `idle connections are closed`() async throws {
        try await ServerFixture.with(Self.counting, { $0.idleTimeout = .milliseconds(100) }) { fixture in
            try await blocking {
                let client = try fixture.client(.stream)
                #expect(try client.ask("1.x") != nil)
                #expect(try client.receive() == nil)
                let half = try fixture.client(.stream)
                try half.sendAsIs([0, 30, 1])
                #expect(try half.receive() == nil)
                // Longer than any valid query.
                let long = try fixture.client(.stream)
                try long.sendAsIs([0xFF, 0xFF, 1])
                #expect(try long.receive() == nil)
            }
        }
    }

    @Test func `connections are limited per client`() async throws {
        try await ServerFixture.with(Self.counting, { $0.connectionsPerClient = 2 }) { fixture in
            try await blocking {
                var clients = try (0..<2).map { _ in try fixture.client(.stream) }
                for client in clients { #expect(try client.ask("1.x") != nil) }
                let third = try fixture.client(.stream)
                #expect((try? third.ask("1.x")) == .some(nil) || (try? third.receive()) == .some(nil))
                #expect(try fixture.client(.stream, from: "127.0.0.9").ask("1.x") != nil)
                clients.removeLast()
                var answer: Message?
                for _ in 0..<100 where answer == nil { answer = try? fixture.client(.stream).ask("1.x") }
                #expect(answer != nil)
            }
        }
    }

    @Test func `the source of names can be replaced`() async throws {
        try await ServerFixture.with(RefusingNameSource()) { fixture in
            let before = try await fixture.ask("1.x")
            #expect(before?.flags.code == .refused)
            fixture.server.use(Self.counting)
            let after = try await fixture.ask("1.x")
            #expect(after?.flags.code == .noError)
        }
    }

    @Test func `listen addresses can change at any time`() async throws {
        try await ServerFixture.with(Self.counting) { fixture in
            let (first, second) = (IPv4Address(0x7F00_0001), IPv4Address(0x7F00_0002))
            // The host does not have this address yet.
            let absent = IPv4Address(0xC000_0201)
            await fixture.server.listen(on: [first, second, absent])
            #expect(await fixture.server.failures.isEmpty)
            #expect(await fixture.server.port(of: absent) != nil)
            #expect(await fixture.server.port(of: first) == fixture.port)
            let port = try #require(await fixture.server.port(of: second))
            let answer = try await blocking { try Client(.stream, to: "127.0.0.2", port: port).ask("1.x") }
            #expect(answer?.answers.count == 1)
            await fixture.server.listen(on: [first])
            #expect(await fixture.server.port(of: second) == nil)
            await #expect(throws: (any Error).self) {
                try await blocking { try Client(.stream, to: "127.0.0.2", port: port).ask("1.x") }
            }
            #expect(try await fixture.ask("2.x")?.answers.count == 2)
        }
    }

    @Test(arguments: [Transport.datagram, .stream])
    func `the server retries a port that is in use`(_ transport: Transport) async throws {
        let group = MultiThreadedEventLoopGroup.singleton
        let other =
            switch transport {
            case .datagram: try await DatagramBootstrap(group: group).bind(host: "127.0.0.1", port: 0).get()
            case .stream: try await ServerBootstrap(group: group).bind(host: "127.0.0.1", port: 0).get()
            }
        let port = try #require(other.localAddress?.port)
        var limits = NameServerLimits()
        limits.retryDelay = .milliseconds(20)
        let server = NameServer(
            on: group.any(), port: port, source: Self.counting, limits: limits,
            logger: Logger(label: "names", factory: { _ in SwiftLogNoOpLogHandler() }))
        let address = IPv4Address(0x7F00_0001)
        await server.listen(on: [address])
        #expect(await server.failures.keys.contains(address))
        try await other.close()
        for _ in 0..<200 {
            if await server.failures.isEmpty { break }
            try await Task.sleep(for: .milliseconds(20))
        }
        #expect(await server.failures.isEmpty)
        let answer = try await blocking { try Client(transport, to: "127.0.0.1", port: port).ask("1.x") }
        #expect(answer?.answers.count == 1)
        await server.stop()
        #expect(await server.port(of: address) == nil)
    }
}
