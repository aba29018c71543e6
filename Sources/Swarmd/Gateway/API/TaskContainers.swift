import DockerAPI
import DockerAPIClient
import DockerAPIServer
import FoundationEssentials
import NIOCore
import SwarmModel

/// Answers requests about containers. To the engine, those of tasks are ordinary ones, and swarm networks have other IDs.
enum TaskContainers {
    private static let filter = "is-task"

    /// Answers `GET /containers/{id}/json`.
    ///
    /// The files of secrets and configs are not among a task's mounts, as tools back those up. A standalone container's settings
    /// lack the swarm's DNS server and MAC address, as tools compare them, or copy them to a new container.
    static func inspect(_ target: String, _ engine: Engine, _ ids: NetworkIDs, _ backend: any SwarmBackend) async throws
        -> Response
    {
        var response = try await engine.get(target, within: .minutes(5))
        response.body = await ids.translated(containers: response.body)
        let unchanged = Response.json(response.body, status: response.status)
        guard response.status == 200, var container = try? JSONParser.parse(response.body.readableBytesView) else {
            return unchanged
        }
        let labels = container["Config"]?["Labels"]
        let isTask = TaskLabels.areOwn(names: [container["Name"]?.string ?? ""]) { labels?[$0]?.string }
        if !isTask, let id = container["Id"]?.string, let server = container["HostConfig"]?["Dns"]?.elements.first?.string,
            let requested = await backend.nameservers(of: id, behind: server)
        {
            container["HostConfig"]?["Dns"] = .array(requested.map(JSONValue.string))
            if hasDerivedMAC(container) { container["Config"]?["MacAddress"] = nil }
            return .json(container, insteadOf: response.body)
        }
        guard let task = labels?[TaskLabels.taskID]?.string else { return unchanged }
        func removeSecrets(from mounts: inout JSONValue?) {
            guard case .array(let all) = mounts else { return }
            mounts = .array(all.filter { $0["Source"]?.string?.contains("/tasks/\(task)/") != true })
        }
        removeSecrets(from: &container["Mounts"])
        if var host = container["HostConfig"] {
            removeSecrets(from: &host["Mounts"])
            container["HostConfig"] = host
        }
        return .json(container, insteadOf: response.body)
    }

    /// Returns true if swarmd has chosen the MAC address in a container's `Config`.
    ///
    /// The engine copies it from the first network once, and keeps it when the container gets another address there.
    private static func hasDerivedMAC(_ container: JSONValue) -> Bool {
        let (mac, first) = (container["Config"]?["MacAddress"]?.string, container["HostConfig"]?["NetworkMode"]?.string)
        return (container["NetworkSettings"]?["Networks"]?.members ?? []).contains { name, endpoint in
            guard let derived = EndpointDraft(endpoint).derivedMAC else { return false }
            return derived == mac || name == first && derived == endpoint["MacAddress"]?.string
        }
    }

    /// Explains why the engine cannot start a task's container again.
    ///
    /// - Throws: Status 409 if it misses the files of secrets or configs.
    static func checkStart(_ response: EngineClient.Response, ofService service: String) throws(APIError) {
        guard response.status >= 400, response.error.message.contains(#//tasks/\w{25}/\d/#) else { return }
        throw APIError(
            409,
            "this container cannot start again: its task has ended, and its secrets and configs were erased. "
                + "To restart the service, use `docker service update --force \(service)`")
    }

    /// Answers `GET /system/df`, which lists containers, too.
    static func diskUsage(_ target: String, _ engine: Engine, _ ids: NetworkIDs) async throws -> Response {
        // The engine reads all volumes for it.
        let response = try await engine.get(target, within: .hours(24))
        return .json(await ids.translated(containers: response.body), status: response.status)
    }

    /// Returns true if a request for the list has the filter `is-task`, which the engine cannot answer.
    static func filtersTasks(_ target: RequestTarget) -> Bool {
        (try? Filters(target.value("filters")))?[filter].isEmpty == false
    }

    /// Answers `GET /containers/json`.
    static func list(_ target: RequestTarget, _ engine: Engine, _ ids: NetworkIDs, _ backend: any SwarmBackend) async throws
        -> Response
    {
        var filters = try Filters(target.value("filters"))
        if !filters["network"].isEmpty {
            for id in await ids.localIDs(for: filters["network"]) { filters.insert(id, for: "network") }
        }
        let wanted = filters.remove(filter)
        let areTasks = !wanted.isDisjoint(with: ["1", "true"])
        guard wanted.isEmpty || areTasks != !wanted.isDisjoint(with: ["0", "false"]) else {
            throw APIError(400, "invalid filter '\(filter)=[\(wanted.sorted().joined(separator: " "))]'")
        }
        var target = target
        if !wanted.isEmpty || !filters["network"].isEmpty { target.query["filters"] = [try filters.text] }
        // The limit counts only containers that match, and includes stopped ones.
        let limit = Int(target.value("limit")) ?? 0
        if limit > 0, !wanted.isEmpty {
            target.query["limit"] = nil
            target.query["all"] = ["1"]
        }
        let response = try await engine.get(target.text, within: .minutes(5))
        let body = await ids.translated(containers: response.body)
        guard response.status == 200, !wanted.isEmpty else { return .json(body, status: response.status) }
        let known = await backend.taskContainers()
        let matching = try JSONParser.parse(body.readableBytesView).elements.filter { container in
            let names = container["Names"]?.elements.compactMap(\.string) ?? []
            let hasTaskName = TaskLabels.areOwn(names: names) { container["Labels"]?[$0]?.string }
            return (hasTaskName || known.contains(container["Id"]?.string ?? "")) == areTasks
        }
        return .json(.array(limit > 0 ? Array(matching.prefix(limit)) : matching))
    }
}
