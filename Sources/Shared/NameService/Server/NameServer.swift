import IPAddresses
import Logging
import NIOCore

/// A DNS server. It answers from a `NameSource` and forwards other queries.
///
/// It runs on a single event loop and has no cache.
public actor NameServer {
    private let shared: NameSocket.Shared
    private let port: Int
    private let logger: Logger
    private var wanted: Set<IPv4Address> = []
    private var sockets: [IPv4Address: NameSocket] = [:]
    /// Addresses on which the server cannot listen.
    public private(set) var failures: [IPv4Address: any Error] = [:]
    /// The latest update of the sockets. Updates run one after another.
    private var update: Task<Void, Never>?
    private var retry: Task<Void, Never>?

    /// - Parameters:
    ///   - loop: Must belong to `NIOPosix`.
    ///   - port: The port on all addresses; 0 chooses a free one for each.
    public init(
        on loop: any EventLoop, port: Int = 53, source: any NameSource = RefusingNameSource(),
        limits: NameServerLimits = NameServerLimits(),
        logger: Logger
    ) {
        let responder = Responder(source: source, forwarder: Forwarder(loop: loop, limits: limits))
        shared = NameSocket.Shared(
            loop: loop, responder: responder, limits: limits,
            connections: ClientQuota(limit: limits.connections, perClient: limits.connectionsPerClient))
        self.port = port
        self.logger = logger
    }

    /// Replaces the source of names.
    public nonisolated func use(_ source: any NameSource) { shared.responder.use(source) }

    /// Listens on exactly these addresses, even if the host does not have them yet.
    ///
    /// Returns after the first attempt. If another program uses the port, the server retries every second; `failures` has the
    /// affected addresses.
    public func listen(on addresses: Set<IPv4Address>) async {
        wanted = addresses
        await apply()
    }

    /// Returns the port on an address; nil if the server does not listen there.
    public func port(of address: IPv4Address) -> Int? { sockets[address]?.port }

    public func stop() async { await listen(on: []) }

    private func apply() async {
        let before = update
        let next = Task {
            await before?.value
            await self.updateSockets()
        }
        update = next
        await next.value
    }

    /// Reopens a socket that the kernel has closed.
    private func reopen(_ address: IPv4Address) async {
        guard wanted.contains(address), sockets[address]?.isOpen == false else { return }
        logger.notice("DNS socket closed by the kernel, reopening", metadata: ["address": "\(address)"])
        try? await Task.sleep(for: shared.limits.retryDelay)
        await apply()
    }

    private func updateSockets() async {
        retry?.cancel()
        retry = nil
        for (address, socket) in sockets where !wanted.contains(address) || !socket.isOpen {
            sockets[address] = nil
            await socket.close()
        }
        failures = failures.filter { wanted.contains($0.key) }
        for address in wanted.sorted() where sockets[address] == nil {
            do {
                let socket = try await NameSocket.open(address, port: port, shared)
                sockets[address] = socket
                socket.whenClosed { [weak self] in Task { await self?.reopen(address) } }
                if failures.removeValue(forKey: address) != nil {
                    logger.notice("DNS server is listening again", metadata: ["address": "\(address)"])
                }
            } catch {
                if failures.updateValue(error, forKey: address) == nil {
                    logger.warning(
                        "cannot listen for DNS queries, retrying every second: does another program use the port?",
                        metadata: ["address": "\(address)", "port": "\(port)", "error": "\(error)"])
                }
            }
        }
        guard !failures.isEmpty else { return }
        let time = shared.limits.retryDelay
        retry = Task { [weak self] in
            guard (try? await Task.sleep(for: time)) != nil else { return }
            await self?.apply()
        }
    }
}
