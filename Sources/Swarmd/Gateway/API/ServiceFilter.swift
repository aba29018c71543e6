import DockerAPI
import SwarmModel

/// The filters of `GET /services`.
struct ServiceFilter {
    private let filters: Filters

    /// - Throws: Status 400 for an unknown filter.
    init(_ filters: Filters) throws(APIError) {
        try filters.validate(["name", "id", "label", "mode", "runtime"])
        self.filters = filters
    }

    func includes(_ service: SwarmService) -> Bool {
        let runtimes = filters["runtime"].isEmpty ? ["container"] : filters["runtime"]
        return filters.matchesPrefix("id", of: service.id)
            && filters.matchesPrefix("name", of: service.spec.name ?? "")
            && filters.matchesLabels("label", service.spec.labels ?? [:])
            && filters.matchesExactly("mode", service.spec.mode?.kind ?? "replicated")
            && runtimes.contains(service.spec.taskTemplate.runtime ?? "container")
    }
}

/// The filters of `GET /secrets` and `GET /configs`.
struct DataFilter {
    private let filters: Filters

    /// - Throws: Status 400 for an unknown filter.
    init(_ filters: Filters, _ kind: TaskData.Kind) throws(APIError) {
        try filters.validate(kind == .secret ? ["names", "name", "id", "label"] : ["name", "id", "label"])
        self.filters = filters
    }

    /// An object must match one of the names or IDs, and all labels. Names match in any case.
    func includes(_ data: SwarmData) -> Bool {
        let name = (data.spec.name ?? "").lowercased()
        let isNamed =
            filters["names"].contains { name == $0.lowercased() } || filters["name"].contains { name.hasPrefix($0.lowercased()) }
            || filters["id"].contains { data.id.hasPrefix($0) }
        let isAnyone = filters["names"].isEmpty && filters["name"].isEmpty && filters["id"].isEmpty
        return (isAnyone || isNamed) && filters.matchesLabels("label", data.spec.labels ?? [:])
    }
}
