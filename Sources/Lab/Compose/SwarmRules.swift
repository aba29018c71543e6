import Foundation
import LabFile

/// Finds the parts of a stack that Compose accepts and a swarm refuses, so that no machine is created for them.
struct SwarmRules {
    let stack: Stack

    private static let maxNameLength = 63
    /// In bytes.
    private static let minMemory = 4.0 * 1024 * 1024
    /// In kibibytes.
    private static let maxSizes = ["secrets": 500, "configs": 1000]

    /// - Throws: ``LabError`` with a line for each refusal.
    func check() throws {
        let refusals = stack.services.flatMap(refusals) + sharedPorts + networkNames + data("secrets") + data("configs")
        guard !refusals.isEmpty else { return }
        throw LabError((["a swarm refuses this stack:"] + refusals.map { "  \($0)" }).joined(separator: "\n"))
    }

    private func refusals(of name: String, _ service: ComposeValue) -> [String] {
        var found: [(key: String, text: String)] = []
        if let flaw = flaw(ofName: "\(stack.name)_\(name)") {
            found.append(("", "has a name \(flaw): rename it, and keep the former name under \"aliases\" of its networks"))
        }
        let mode = service[at: "deploy.mode"]?.string ?? "replicated"
        if mode.hasPrefix("global"), service[at: "deploy.replicas"] != nil {
            found.append(("deploy.replicas", "has the mode \(mode), which has no replicas: remove one of the two"))
        }
        if mode.hasSuffix("-job"), service[at: "deploy.update_config"] != nil {
            found.append(("deploy.update_config", "is a job, which cannot have an update_config: remove it"))
        }
        let hasIngressPort = (service["ports"]?.items ?? []).contains { $0["mode"]?.string != "host" }
        if service[at: "deploy.endpoint_mode"]?.string == "dnsrr", hasIngressPort {
            found.append(("ports", "has endpoint_mode: dnsrr, so its ports need mode: host"))
        }
        for key in ["deploy.resources.limits.memory", "deploy.resources.reservations.memory"] {
            guard let bytes = service[at: key]?.string.flatMap(StackService.amount), bytes > 0, bytes < Self.minMemory else {
                continue
            }
            found.append((key, "has less than 4 MiB of memory: add a unit, as in 512M"))
        }
        for constraint in (service[at: "deploy.placement.constraints"]?.items ?? []).compactMap(\.string)
        where !constraint.contains(#/\S\s*[=!]=\s*\S/#) {
            found.append(
                ("deploy.placement.constraints", "has the constraint \(constraint.quoted()): write KEY == VALUE or KEY != VALUE"))
        }
        return found.map { line(about: name, key: $0.key, $0.text) }
    }

    private var sharedPorts: [String] {
        var owners: [String: String] = [:]
        var refusals: [String] = []
        for (name, service) in stack.services {
            for entry in service["ports"]?.items ?? [] where entry["mode"]?.string != "host" {
                let short = entry.string.flatMap(ComposePort.init)
                guard let number = short?.published ?? entry["published"]?.string, !["", "0"].contains(number) else { continue }
                let port = "\(number)/\(short?.transport ?? entry["protocol"]?.string ?? "tcp")"
                guard let owner = owners.updateValue(name, forKey: port) else { continue }
                refusals.append(line(about: name, key: "ports", "publishes \(port), as \(owner) does: choose another port"))
            }
        }
        return refusals
    }

    private var networkNames: [String] {
        let used = Set(stack.services.flatMap { $0.value["networks"]?.entries.map(\.key) ?? [] })
        return used.sorted().compactMap { key in
            let network = stack.root["networks", key]
            let isExternal = network?["external"]?.isFalse == false
            let name = (network?["name"] ?? network?["external", "name"])?.string ?? (isExternal ? key : "\(stack.name)_\(key)")
            return flaw(ofName: name).map { "the network \(key.quoted()) has a name \($0): give it another \"name\"" }
        }
    }

    private func data(_ section: String) -> [String] {
        (stack.root[section]?.entries ?? []).compactMap { key, source in
            guard let content = source["file"]?.string.flatMap({ stack.attachments[$0] }) else { return nil }
            let subject = "the \(section.dropLast()) \(key.quoted())"
            let name = source["name"]?.string ?? "\(stack.name)_\(key)"
            guard name.wholeMatch(of: #/[A-Za-z0-9]([A-Za-z0-9_.-]{0,62}[A-Za-z0-9])?/#) != nil else {
                return
                    "\(subject) is called \(name.quoted()): give it a \"name\" of up to 64 letters, digits, dots, hyphens and underscores"
            }
            let limit = Self.maxSizes[section, default: 0]
            return content.count < limit * 1024 ? nil : "\(subject) must be smaller than \(limit) KiB: mount its file instead"
        }
    }

    /// Returns the words that follow "has a name"; nil if a service or a network may have this name.
    private func flaw(ofName name: String) -> String? {
        guard name.wholeMatch(of: #/[A-Za-z0-9]([A-Za-z0-9_-]*[A-Za-z0-9])?/#) != nil else {
            return "that is more than letters and digits with hyphens and underscores between them"
        }
        return name.count > Self.maxNameLength ? "of more than \(Self.maxNameLength) characters, with that of the stack" : nil
    }

    private func line(about service: String, key: String, _ text: String) -> String {
        let place = stack.place(of: key, in: service).map { "\($0.file.lastPathComponent):\($0.line): " } ?? ""
        return "\(place)the service \(service.quoted()) \(text)"
    }
}
