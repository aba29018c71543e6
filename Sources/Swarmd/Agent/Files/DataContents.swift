import DockerAPI
import FoundationEssentials
import GoTemplate
import SwarmModel

/// The contents of a task's secrets and configs, with templates expanded.
struct DataContents {
    private let task: TaskRecord
    private let templates: TaskTemplates
    private let references: [DataReference]
    private let data: [String: TaskData]
    private let environment: [String]

    init(_ data: [TaskData], references: [DataReference], for task: TaskRecord, on node: NodeFacts) throws {
        self.task = task
        self.references = references
        templates = TaskTemplates(task, on: node)
        self.data = Dictionary(data.map { ($0.id, $0) }) { _, last in last }
        let spec = try templates.expand(task.spec.container ?? ContainerSpec())
        environment = ContainerConfiguration.environment(of: task, spec) ?? []
    }

    /// Checks the template drivers as Docker does, to which an empty one is unknown.
    static func checkTemplating(of data: [TaskData]) throws(InvalidTask) {
        guard let found = data.first(where: { $0.templating != nil && $0.templating?.name != "golang" }) else { return }
        let noun = found.kind.noun
        throw InvalidTask(
            "unable to get \(noun) from \(noun) store: failed to expand templated \(noun) \(found.id): unrecognized template type"
        )
    }

    /// - Throws: `InvalidTask`.
    func bytes(of reference: DataReference) throws -> [UInt8] {
        let raw = try raw(reference)
        guard let language = data[reference.id]?.templating?.name.nonEmpty else { return raw }
        guard language == "golang" else { throw InvalidTask("unknown template driver \(language)") }
        let expanded = try templates.expand(
            String(decoding: raw, as: UTF8.self), of: "expanding \(reference.kind.noun) \(reference.name) failed",
            functions: ["secret": lookup(.secret), "config": lookup(.config), "env": lookupEnvironment()])
        return Array(expanded.utf8)
    }

    private func raw(_ reference: DataReference) throws -> [UInt8] {
        guard let found = data[reference.id], let bytes = Data(base64Encoded: found.data) else {
            throw InvalidTask("\(reference.kind.noun) \(reference.name) is not available on this node")
        }
        return Array(bytes)
    }

    /// Returns a template function that reads another secret or config of the task, by file name, without expanding it.
    private func lookup(_ kind: TaskData.Kind) -> Template.Function {
        var texts: [String: String] = [:]
        for reference in references where reference.kind == kind {
            texts[reference.file] = (try? raw(reference)).map { String(decoding: $0, as: UTF8.self) }
        }
        return { [texts] arguments throws(Template.FunctionError) in
            let name = try TaskTemplates.singleArgument(arguments)
            guard let text = texts[name] else { throw Template.FunctionError("\(kind.noun) target \(name) not found") }
            return .string(text)
        }
    }

    /// Returns a template function that reads an environment variable, empty if unset.
    private func lookupEnvironment() -> Template.Function {
        { [environment] arguments throws(Template.FunctionError) in
            let name = try TaskTemplates.singleArgument(arguments)
            let found = environment.first { $0.hasPrefix(name + "=") }
            return .string(found.map { String($0.dropFirst(name.count + 1)) } ?? "")
        }
    }
}

extension TaskTemplates {
    /// Returns the single argument of a template function.
    static func singleArgument(_ arguments: [Value]) throws(Template.FunctionError) -> String {
        guard arguments.count == 1, let argument = arguments.first else {
            throw Template.FunctionError("expected one argument, not \(arguments.count)")
        }
        return try text(argument)
    }
}
