import DockerAPI
import SwarmModel

/// A secret or config that a container reads from a file.
struct DataReference: Sendable, Equatable {
    var kind: TaskData.Kind
    var id: String
    var name: String
    /// The file name as written in the spec. Templates refer to it.
    var file: String
    var uid: UInt32
    var gid: UInt32
    /// Permissions.
    var mode: UInt32

    /// The absolute path in the container. Relative names are placed in `/run/secrets` for secrets and in `/` for configs.
    var target: String {
        if file.hasPrefix("/") { return file }
        return kind == .secret ? "/run/secrets/\(file)" : "/\(file)"
    }

    /// Returns all secrets and configs that a task reads from files.
    static func all(of task: TaskRecord) -> [DataReference] {
        guard let spec = task.spec.container else { return [] }
        let secrets = (spec.secrets ?? []).compactMap { secret in
            secret.file.map { DataReference(.secret, id: secret.secretID, name: secret.secretName, file: $0) }
        }
        let configs = (spec.configs ?? []).compactMap { config in
            config.file.map { DataReference(.config, id: config.configID, name: config.configName, file: $0) }
        }
        return secrets + configs
    }

    /// Refuses an owner or a group that is no number, as Docker does. Other swarms take root instead.
    static func checkOwners(of task: TaskRecord) throws(InvalidTask) {
        let spec = task.spec.container
        let files = (spec?.secrets ?? []).compactMap(\.file) + (spec?.configs ?? []).compactMap(\.file)
        for number in files.flatMap({ [$0.uid ?? "", $0.gid ?? ""] }) where Int(number) == nil {
            throw InvalidTask("strconv.Atoi: parsing \"\(number)\": invalid syntax")
        }
    }

    private init(_ kind: TaskData.Kind, id: String?, name: String?, file: FileTarget) {
        self.kind = kind
        self.id = id ?? ""
        self.name = name ?? ""
        self.file = file.name.nonEmpty ?? name ?? ""
        uid = file.uid.flatMap { UInt32($0) } ?? 0
        gid = file.gid.flatMap { UInt32($0) } ?? 0
        mode = file.mode ?? 0o444
    }
}
