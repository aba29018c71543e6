import DockerAPI
import FoundationEssentials
import SwarmModel
import SwarmStore

extension Control {
    /// Lists all services.
    ///
    /// - Parameter counting: include the number of running and desired tasks.
    public func services(counting: Bool = false) async throws -> [SwarmService] {
        let (state, tasks) = try await view.latest()
        let services = state.livingServices
        var found = services.map { $0.value.apiObject(version: $0.version) }
        guard counting else { return found }
        let tasksByService = Dictionary(grouping: tasks.values, by: \.value.serviceID)
        for index in found.indices {
            let service = services[index].value
            let tasks = tasksByService[service.id] ?? []
            found[index].serviceStatus = service.counts(of: tasks.map(\.value))
        }
        return found
    }

    /// - Parameters:
    ///   - name: an ID, a name or an ID prefix, tried in this order.
    ///   - defaults: fill in default values.
    public func service(_ name: String, defaults: Bool = false) async throws -> SwarmService {
        let service = try await latestState().service(name)
        var found = service.value.apiObject(version: service.version)
        if defaults { found.spec = found.spec.withDefaults }
        return found
    }

    /// - Parameter registryAuth: credentials for the image's registry; may be empty.
    public func createService(_ spec: ServiceSpec, registryAuth: String = "") async throws -> ServiceResponse {
        var generator = SystemRandomNumberGenerator()
        var spec = try spec.canonical()
        if spec.name == nil {
            let taken = Set(try await latestState().livingServices.map(\.value.name))
            spec.name = RandomName.make(using: &generator, besides: taken)
        }
        let given = try accepted(spec)
        try await requireSpace()
        let id = Identifier.make(using: &generator)
        let name = StoreKey.name(spec.name ?? "", in: "services")
        try await retrying {
            let state = try await latestState()
            let spec = try state.resolvingNetworks(of: given).withStoredNetworks
            var draft = ServiceDraft(of: id, in: state)
            guard !draft.others.contains(where: { $0.name.lowercased() == spec.name?.lowercased() }) else {
                throw APIError.nameTaken(spec)
            }
            var service = Service(id: id, now: now(), spec: spec)
            service.registryAuth = registryAuth.isEmpty ? nil : registryAuth
            if service.isJob { (service.jobIteration, service.lastExecution) = (0, now()) }
            try draft.complete(&service, from: nil)
            draft.transaction.require(absent: name)
            draft.transaction.put(name, Data(id.utf8))
            try draft.transaction.put(service)
            try draft.transaction.checkSize()
            let conflict = try await objects.attempt(draft.transaction)
            if conflict?.condition.key == name { throw APIError.nameTaken(spec) }
            return conflict == nil
        }
        return ServiceResponse(id: id)
    }

    public func updateService(_ name: String, _ update: ServiceUpdate) async throws {
        let requested = try update.isRollback ? update.spec : accepted(update.spec.canonical())
        try await retrying {
            let state = try await latestState()
            let current = try state.service(name)
            guard current.version == update.version else { throw APIError.outOfSequence }
            let key = StoreKey.service(current.value.id)
            let spec = update.isRollback ? requested : try state.resolvingNetworks(of: requested)
            let service = try current.value.changed(by: update, to: spec, now: now())
            var draft = ServiceDraft(of: service.id, in: state)
            var changed = service
            try draft.complete(&changed, from: current.value)
            draft.transaction.require(key, modRevision: current.version)
            try draft.transaction.put(changed)
            try draft.transaction.checkSize()
            let conflict = try await objects.attempt(draft.transaction)
            if conflict?.condition.key == key { throw APIError.outOfSequence }
            return conflict == nil
        }
    }

    /// Validates a canonical spec, and returns what the swarm keeps of it.
    private func accepted(_ spec: ServiceSpec) throws -> ServiceSpec {
        // Docker tries templates on a service without labels.
        var unlabelled = spec
        unlabelled.labels = nil
        try ServiceValidation.check(unlabelled)
        return spec.withoutDroppedSettings
    }

    /// Marks the service as removed, which hides it and frees its name. The leader deletes it after its tasks have stopped.
    public func removeService(_ name: String) async throws {
        try await retrying {
            let current = try await latestState().service(name)
            var service = current.value
            service.isRemoved = true
            service.touch(now())
            var transaction = Transaction()
            transaction.require(StoreKey.service(service.id), modRevision: current.version)
            try transaction.put(service)
            transaction.delete(StoreKey.name(service.name, in: "services"))
            return try await objects.attempt(transaction) == nil
        }
    }

    /// Repeats an optimistic transaction until it succeeds, each time with the newest state.
    ///
    /// - Parameter attempt: returns false if another change interfered.
    func retrying(_ attempt: () async throws -> Bool) async throws {
        for _ in 0..<100 where try await attempt() { return }
        throw APIError.outOfSequence
    }
}

extension APIError {
    fileprivate static func nameTaken(_ spec: ServiceSpec) -> APIError {
        .remote(
            .alreadyExists, "name conflicts with an existing object: service \(spec.name ?? "") already exists")
    }
}
