import Foundation

/// The site for which Traefik sends requests to a service, according to the service's labels.
struct TraefikRoute: Sendable, Equatable {
    var host: String?
    var path = "/"
    /// The port of the container; nil if the labels leave it to Traefik.
    var port: Int?

    /// Reads the first HTTP router of Traefik 2 and 3, or the frontend of Traefik 1.
    init?(labels: [String: String]) {
        let labels = labels.map { (key: $0.key.lowercased(), value: $0.value) }.sorted { $0.key < $1.key }
        func values(_ pattern: Regex<Substring>) -> [String] {
            labels.filter { $0.key.wholeMatch(of: pattern) != nil }.map(\.value)
        }
        guard values(#/traefik\.enable/#).first?.lowercased() != "false" else { return nil }
        let rules = values(#/traefik\.(?:http\.routers\.[^.]+|(?:[^.]+\.)?frontend)\.rule/#).map { rule in
            (
                host: rule.firstMatch(of: #/(?:^|[^!\w])Host(?:\(\s*[`"]|:\s*)([A-Za-z0-9._-]+)/#)?.1,
                path: rule.firstMatch(of: #/(?:^|[^!\w])Path(?:Prefix(?:Strip)?)?(?:\(\s*[`"]|:\s*)(\/[\w\/.~%-]*)/#)?.1
            )
        }
        guard let rule = rules.first(where: { $0.host != nil || $0.path != nil }) else { return nil }
        (host, path) = (rule.host.map(String.init), rule.path.map(String.init) ?? "/")
        port =
            values(#/traefik\.(?:http\.services\.[^.]+\.loadbalancer\.server\.|[^.]+\.)?port/#).lazy
            .compactMap { UInt16($0).map(Int.init) }.first
    }
}
