import DockerAPI
import DockerAPIServer

/// The response to `GET /containers/json`: the containers of all engines.
struct ContainerList {
    private var showsAll: Bool
    private let limit: Int
    private let before: String
    private let filters: Filters
    private let exitCodes: Set<Int>

    /// - Throws: status 500 for invalid filters, like the original.
    init(_ target: RequestTarget) throws(APIError) {
        do { filters = try Filters(target.value("filters")) } catch { throw APIError(500, error.message) }
        var exitCodes: Set<Int> = []
        for text in filters["exited"] {
            guard let code = Int(text) else { throw APIError(500, "strconv.Atoi: parsing \"\(text)\": invalid syntax") }
            exitCodes.insert(code)
        }
        self.exitCodes = exitCodes
        showsAll = target.flag("all") || filters["status"].contains("exited")
        limit = Int(target.value("limit")) ?? 0
        before = target.value("before")
    }

    /// - Throws: status 404 if the container of `before` does not exist.
    func select(from snapshot: ClusterSnapshot, now: Timestamp) throws(APIError) -> JSONValue {
        var selected = snapshot.containers.filter { includes($0.container, on: $0.engine) }
            .sorted { ($1.container.inspection.Created, $1.container.id) < ($0.container.inspection.Created, $0.container.id) }
        if limit > 0 { selected = Array(selected.prefix(limit)) }
        if !before.isEmpty {
            guard let last = snapshot.container(before) else { throw APIError(404, "No such container \(before)") }
            selected = Array(selected.drop { $0.container.id != last.container.id }.dropFirst())
        }
        return .array(selected.map { Self.entry($0.container, on: $0.engine, now: now) })
    }

    private func includes(_ container: Container, on engine: Engine) -> Bool {
        let state = container.inspection.State
        if !showsAll {
            guard state.Running && engine.isHealthy || limit > 0 || !before.isEmpty else { return false }
            // The cluster's own containers.
            guard container.summary["Image"]?.string?.prefix(while: { $0 != ":" }) != "swarm" else { return false }
        }
        let name = container.identity.names.first.map { String($0.drop { $0 == "/" }) } ?? ""
        return filters.matches("name", name) && filters.matches("id", container.id)
            && filters.matchesLabelsExactly("label", container.inspection.labels) && filters.matches("status", state.name)
            && filters.matches("node", engine.name) && filters.matchesExactly("health", state.health)
            && filters.matchesExactly("is-task", container.inspection.labels["com.docker.swarm.task"] == nil ? "false" : "true")
            && filters.matches("volume") { value in
                container.inspection.Mounts?.contains { $0.Name == value || $0.Destination == value } == true
            }
            && filters.matches("network", where: container.inspection.isConnected)
            && (exitCodes.isEmpty || exitCodes.contains(state.ExitCode) && !state.Running)
    }

    private static func entry(_ container: Container, on engine: Engine, now: Timestamp) -> JSONValue {
        var entry = container.summary
        entry["Names"] = .array(container.identity.names.map { .string("/\(engine.name)\($0)") })
        entry["Status"] = .string(engine.isHealthy ? container.inspection.State.description(at: now) : "Host Down")
        entry["Ports"] = .array(engine.addressed(entry["Ports"]?.elements ?? [], field: "IP"))
        return entry
    }
}

extension Filters {
    /// Returns true if one of the values satisfies a condition, or if there are none for this name.
    func matches(_ name: String, where condition: (String) -> Bool) -> Bool {
        self[name].isEmpty || self[name].contains(where: condition)
    }

    /// Returns true if one of the values, as a regular expression, occurs in the text, or if there are none for this name.
    func matches(_ name: String, _ text: String) -> Bool {
        matches(name) { value in
            guard value != text else { return true }
            guard let regex = try? Regex(value) else { return false }
            return text.firstMatch(of: regex) != nil
        }
    }
}
