import Foundation
import LabClasses
import LabCore
import NIOCore
import NIOSSL

/// Serves the page of a lab.
public struct LabPage: Sendable {
    public struct Options: Sendable {
        /// The address to listen on.
        public var host = "127.0.0.1"
        /// Nil for the port of the last time, or any.
        public var port: Int?
        /// PEM files; required unless only this computer can reach the address.
        public var credentials: (certificate: URL, key: URL)?
        public var language = "en"
        /// True to guide through the exercises of the lab.
        public var hasLesson = false

        public init() {}

        public var isLocal: Bool { host == "localhost" || host == "::1" || host.hasPrefix("127.") }
    }

    let lab: Workspace
    let shells: [PageShell]
    let options: Options

    /// - Parameter shells: in the order of their tabs.
    public init(_ lab: Workspace, shells: [PageShell], options: Options) {
        self.lab = lab
        self.shells = shells
        self.options = options
    }

    /// Serves the page until the task is cancelled, or the lab is taken down.
    ///
    /// - Parameter opened: receives the address.
    public func run(opened: @escaping @Sendable (String) async -> Void) async throws {
        let files = try PageFiles.shipped()
        let file = lab.store.pageFile(lab.name)
        let last = PageAddress.stored(in: file)
        let key = last?.key ?? PageAddress.newKey()
        let page = LivePage(lab, shells: shells, options: .init(language: options.language, hasLesson: options.hasLesson))
        let visit = PageVisit(state: page.state, page: { page })
        let server = PageServer(
            files: files, isOwnName: ownNames(), tls: try options.credentials.map(PageServer.context),
            serve: { socket in
                try await PageClient { entry, _ in ClassKey.areEqual(entry.key, key) ? .visit(visit) : .refused }.serve(socket)
            })
        let ready: @Sendable (Int) async throws -> Void = { port in
            let address = PageAddress(
                scheme: options.credentials == nil ? "http" : "https", host: options.shownHost, port: port, key: key)
            try address.store(in: file)
            await opened(address.text)
        }
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { try await page.run() }
            group.addTask {
                do {
                    try await server.run(host: options.host, port: options.port ?? last?.port ?? 0, ready: ready)
                } catch let error as IOError where error.errnoCode == EADDRINUSE && options.port == nil {
                    // Another program has the port of the last time.
                    try await server.run(host: options.host, port: 0, ready: ready)
                }
            }
            defer { group.cancelAll() }
            try await group.next()
        }
    }

    /// With DNS rebinding, a foreign page sends another name.
    private func ownNames() -> @Sendable (String) -> Bool {
        let own = Set(options.names.map { ($0.contains(":") ? "[\($0)]" : $0).lowercased() })
        return { own.contains($0.replacing(#/:[0-9]+$/#, with: "").lowercased()) }
    }
}

extension LabPage.Options {
    /// An address that other computers can use, also if the page listens on all.
    var shownHost: String {
        guard host == "0.0.0.0" || host == "::" else { return host }
        let devices = ((try? System.enumerateDevices()) ?? []).filter { device in
            // Networks of virtual machines and containers do not leave this computer.
            !["lo", "virbr", "docker", "br-", "veth", "vnet"].contains { device.name.hasPrefix($0) }
        }
        return devices.compactMap { $0.address?.ipAddress }.first { !$0.contains(":") } ?? ProcessInfo.processInfo.hostName
    }

    /// Names and addresses at which browsers may reach the page.
    public var names: [String] {
        var names: Set = ["127.0.0.1", "localhost", "::1", host]
        if !isLocal {
            let name = ProcessInfo.processInfo.hostName
            names.formUnion([name, String(name.prefix { $0 != "." }), name + ".local"])
            names.formUnion(((try? System.enumerateDevices()) ?? []).compactMap { $0.address?.ipAddress })
        }
        // Addresses of one link end with its name.
        return names.filter { !$0.isEmpty && !$0.contains("%") }.sorted()
    }
}
