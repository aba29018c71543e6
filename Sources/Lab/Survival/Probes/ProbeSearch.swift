import Basics
import DockerAPI
import Foundation
import LabCompose
import LabFile
import MachineHost

/// Finds out how the services of a running stack can be asked: at their published ports, through Traefik, or as the user says.
struct ProbeSearch: Sendable {
    /// A port or a service that gives no probe.
    struct BlindSpot: Sendable, Equatable {
        let service: String
        let reason: String
        /// True if the service answers with a status of 500 or more although nothing has happened.
        var isOutage = false
    }

    private enum Result: Sendable {
        case found(Probe, after: Duration)
        case failed(BlindSpot)
    }

    let services: [ServiceOutline]
    let ports: [Probe.Port]
    let addresses: [String]
    /// The time limit of one request.
    let timeout: Duration
    /// The time that servers get to begin answering.
    let startTime: Duration
    var headers: [Header] = []
    var secrets = Secrets()

    /// The reason for the blind spot of a service that no client outside can ask directly.
    static let withoutPort = "it publishes no fixed TCP port, and has no route of Traefik with a port"

    /// The ports that take Traefik's place if the stack only has its labels.
    static func directPorts(for services: [ServiceOutline]) -> StackOverride {
        guard !services.contains(where: \.isTraefik) else { return StackOverride() }
        return StackOverride(
            services.enumerated().compactMap { index, service in
                guard let port = TraefikRoute(labels: service.labels)?.port, !service.has("ports"),
                    service["deploy.endpoint_mode"] != "dnsrr"
                else { return nil }
                return StackOverride(service: service.name, ["ports": .list([.text("\(29000 + index):\(port)")])])
            })
    }

    /// Returns the published TCP ports of services.
    static func ports(of services: [SwarmService]) -> [Probe.Port] {
        services.flatMap { service in
            (service.endpoint?.ports ?? []).compactMap { port -> Probe.Port? in
                guard port.transport ?? "tcp" == "tcp", let number = port.published, number > 0, let target = port.target else {
                    return nil
                }
                return Probe.Port(
                    owner: service.spec.name ?? "", target: Int(target), number: Int(number),
                    isDynamic: service.spec.endpoint?.ports?.contains { $0.published == number } != true,
                    isOnHost: port.publishMode == "host")
            }
        }.sorted { $0.number < $1.number }
    }

    /// - Throws: ``LabError`` if a wish names a port that is not published, or gets no good answer.
    /// - Returns: also the time until the last server answered.
    func run(wishes: [ProbeWish]) async throws -> (probes: [Probe], blindSpots: [BlindSpot], delay: Duration) {
        let start = Instant.now
        var probes: [Probe] = []
        for wish in wishes { probes.append(try await fulfil(wish)) }
        var delay = start.elapsed
        let wished = probes
        let searches = services.filter { service in !wished.contains { $0.service == service.name } }.flatMap(candidates)
        let results = try await mapConcurrently(searches) { try await first(of: $0) }
        var blindSpots: [BlindSpot] = []
        for result in results {
            switch result {
            case .found(let probe, let time):
                // A redirect may have led to the page of another probe.
                if !probes.contains(probe) { probes.append(probe) }
                delay = max(delay, time)
            case .failed(let spot): blindSpots.append(spot)
            }
        }
        for service in services where !(probes.map(\.service) + blindSpots.map(\.service)).contains(service.name) {
            blindSpots.append(
                BlindSpot(
                    service: service.name, reason: Self.withoutPort))
        }
        return (probes, blindSpots.sorted { $0.service < $1.service }, delay)
    }

    /// Returns a list of alternatives for each way to ask a service.
    private func candidates(for service: ServiceOutline) -> [[Probe]] {
        let route = TraefikRoute(labels: service.labels)
        let proxyPorts = ports.filter { port in
            services.contains { $0.isTraefik && $0.fullName == port.owner && $0.name != service.name }
        }
        let own = ports.filter { $0.owner == service.fullName }.map { port in
            let site = route?.port == port.target && proxyPorts.isEmpty ? route : nil
            return (port.target % 1000 == 443 ? [Probe.Scheme.https, .http, .tcp] : [.http, .https, .tcp]).map {
                Probe(
                    service: service.name, port: port, scheme: $0, host: site?.host, path: site?.path ?? "/",
                    acceptsNotFound: true)
            }
        }
        guard let route, !proxyPorts.isEmpty else { return own }
        let routed = proxyPorts.flatMap { port in
            [Probe.Scheme.http, .https].map {
                Probe(service: service.name, port: port, scheme: $0, host: route.host, path: route.path)
            }
        }
        return own + [routed]
    }

    private func fulfil(_ wish: ProbeWish) async throws -> Probe {
        let shown = secrets.masking(wish.text)
        guard let port = ports.first(where: { $0.number == wish.port }),
            let owner = services.first(where: { $0.fullName == port.owner })
        else {
            let known =
                ports.isEmpty ? "it publishes none" : "it publishes \(ports.map { "\($0.number)" }.joined(separator: ", "))"
            throw LabError("--probe \(shown): the stack does not publish the TCP port \(wish.port); \(known)")
        }
        let routed = services.first { service in
            TraefikRoute(labels: service.labels).map { ($0.host ?? wish.host) == wish.host && wish.path.hasPrefix($0.path) }
                ?? false
        }
        let service = wish.service ?? (owner.isTraefik ? routed : nil)?.name ?? owner.name
        let schemes =
            wish.scheme.map { [$0] } ?? (wish.path == "/" && wish.host == nil ? [.http, .https, .tcp] : [.http, .https])
        let candidates = schemes.map {
            Probe(
                service: service, port: port, scheme: $0, host: wish.host, path: wish.path,
                headers: wish.login.map { [$0] } ?? [],
                wish: shown)
        }
        switch try await first(of: candidates, isWished: true) {
        case .found(let probe, _): return probe
        case .failed(let spot): throw LabError("--probe \(shown) fails before any trial: \(spot.reason)")
        }
    }

    /// Returns the first candidate with a good answer, and waits for servers that are starting.
    private func first(of candidates: [Probe], isWished: Bool = false) async throws -> Result {
        let start = Instant.now
        let deadline = start + startTime
        var openAfter: Duration?
        while true {
            let delay = start.elapsed
            var spot: BlindSpot?
            // A port that speaks HTTP is no plain TCP port, whatever its status.
            for var probe in candidates where probe.scheme != .tcp || spot == nil {
                probe.headers = headers + probe.headers
                let answer = await ask(probe)
                // The server may have begun to listen after the other candidates were tried.
                if answer == .open, let openAfter { return .found(probe, after: openAfter) }
                if answer == .open { openAfter = delay }
                guard case .response(let response) = answer else { continue }
                // Servers of HTTPS refuse plain requests with this status.
                var secure = probe
                secure.scheme = .https
                if probe.scheme == .http, response.status == 400, await ask(secure) != .none { continue }
                if probe.accepts(status: response.status), await comesFromService(response, to: probe, isWished: isWished) {
                    (probe.acceptsNotFound, probe.status) = (response.status == 404, response.status)
                    return .found(await following(response, of: probe) ?? probe, after: delay)
                }
                if spot?.isOutage != true {
                    spot = BlindSpot(
                        service: probe.service, reason: "\(probe.url(masking: secrets)) answers with \(response.status)",
                        isOutage: response.status >= 500)
                }
            }
            try Task.checkCancellation()
            guard .now < deadline || openAfter != nil && .now < deadline + timeout * 4 else {
                return .failed(
                    spot ?? BlindSpot(service: candidates[0].service, reason: "port \(candidates[0].port.number) does not answer")
                )
            }
            try await Time.sleep(for: .milliseconds(500))
        }
    }

    /// Returns false for a response that a proxy gives by itself, which it would also give without the service.
    private func comesFromService(_ response: ProbeConnection.Response, to probe: Probe, isWished: Bool) async -> Bool {
        guard !isWished, services.contains(where: { $0.fullName == probe.port.owner && $0.name != probe.service }) else {
            return true
        }
        guard probe.scheme == .https || response.location?.hasPrefix("https://") != true else { return false }
        var control = probe
        (control.host, control.path) = ("no-such-site.invalid", probe.host == nil ? "/no-such-path" : probe.path)
        guard case .response(let other) = await ask(control) else { return true }
        return other.status != response.status
    }

    /// Follows the redirects within a site, because a redirect shows nothing of the services behind it.
    ///
    /// - Returns: the probe for the page at their end; nil if there is no good one.
    private func following(_ response: ProbeConnection.Response, of probe: Probe) async -> Probe? {
        var (probe, response) = (probe, response)
        for _ in 0..<5 {
            guard (300..<400).contains(response.status), let target = response.location.flatMap(URLComponents.init),
                target.host.map({ $0 == probe.host || probe.host == nil && addresses.contains($0) }) ?? true,
                target.percentEncodedPath.hasPrefix("/")
            else { return nil }
            probe.path = target.percentEncodedPath + (target.percentEncodedQuery.map { "?\($0)" } ?? "")
            if target.scheme == "https", probe.scheme == .http, !probe.headers.contains(.forwardedHTTPS) {
                if let secure = ports.first(where: { $0.owner == probe.port.owner && $0.target % 1000 == 443 }) {
                    (probe.scheme, probe.port) = (.https, secure)
                } else {
                    probe.headers.append(.forwardedHTTPS)
                }
            }
            guard case .response(let next) = await ask(probe) else { return nil }
            (response, probe.status) = (next, next.status)
            if (200..<300).contains(next.status) { return probe }
        }
        return nil
    }

    private func ask(_ probe: Probe) async -> Probe.Answer { await probe.ask(addresses, timeout: timeout) }
}
