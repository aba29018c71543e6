import DockerAPIClient

/// The host's IDs of the containers' root user. With the engine's option `userns-remap`, all IDs in containers count from there.
struct ContainerRoot: Equatable {
    var uid: UInt32 = 0
    var gid: UInt32 = 0
}

extension ContainerRoot {
    /// - Parameter engineFolder: the folder of an engine that remaps users, such as `/var/lib/docker/100000.100000`.
    init(engineFolder: String) {
        let ids = (engineFolder.split(separator: "/").last ?? "").split(separator: ".").compactMap { UInt32($0) }
        if ids.count == 2 { self.init(uid: ids[0], gid: ids[1]) } else { self.init() }
    }

    init(of engine: EngineClient) async throws {
        if EngineOptions.ofThisHost().remapsUsers { self.init(engineFolder: try await engine.dataFolder()) } else { self.init() }
    }
}
