import DockerAPI
import FoundationEssentials

/// Caches the engine's version until its `Server` field changes, or a client uses an API version beyond it.
actor EngineIdentity {
    struct Facts: Sendable {
        /// Defaults for an engine that does not answer: those of Docker 26.1.
        var minimumVersion = "1.24"
        var maximumVersion = "1.45"
        /// Fields that the engine adds to every response.
        var commonFields: [(String, String)] = []

        fileprivate func check(_ version: String?) throws(APIError) {
            try APIVersion.check(version, minimum: minimumVersion, maximum: maximumVersion)
        }
    }

    private let engine: Engine
    private var cached: Facts?
    /// No requests before this time, because the engine did not answer the last one.
    private var retryAfter: ContinuousClock.Instant?

    init(_ engine: Engine) { self.engine = engine }

    func facts() async -> Facts {
        if cached == nil, retryAfter.map({ $0 <= .now }) ?? true { await refresh() }
        return cached ?? Facts(commonFields: [("Api-Version", Facts().maximumVersion), ("Ostype", "linux")])
    }

    /// Returns the facts for a request in an API version. The defaults refuse none, because a slow engine may be newer than they are.
    ///
    /// - Throws: Status 400 if the engine does not support the version.
    func facts(for version: String?) async throws(APIError) -> Facts {
        // The client may have negotiated its version with an engine that was just upgraded.
        if (try? (cached ?? Facts()).check(version)) == nil { await refresh() }
        let facts = await facts()
        try cached?.check(version)
        return facts
    }

    /// Clears the cache if the engine was updated.
    func update(server: String?) {
        guard let cached, let server else { return }
        if cached.commonFields.first(where: { $0.0 == "Server" })?.1 != server { self.cached = nil }
    }

    private func refresh() async {
        guard let response = try? await engine.get("/version", within: .seconds(3)), response.status == 200,
            let version = try? JSONDecoder().decode(Version.self, from: Data(response.body.readableBytesView))
        else {
            retryAfter = .now + .seconds(2)
            return
        }
        let fields = ["Api-Version", "Docker-Experimental", "Ostype", "Server"].compactMap { name in
            response.headers.first(name: name).map { (name, $0) }
        }
        cached = Facts(minimumVersion: version.minimum, maximumVersion: version.maximum, commonFields: fields)
    }

    private struct Version: Decodable {
        var maximum: String
        var minimum: String

        enum CodingKeys: String, CodingKey {
            case maximum = "ApiVersion"
            case minimum = "MinAPIVersion"
        }
    }
}
