import Yams

/// Files of other programs that people give to `lab`.
enum OtherFileFormat {
    /// Explains what to do with a text that is not YAML at all; nil if its format is unknown.
    static func advice(text: String) -> String? {
        let start = text.drop(while: \.isWhitespace).prefix(20).lowercased()
        if start.hasPrefix("<!doctype") || start.hasPrefix("<html") {
            return "this is a web page, not a lab file: download the file itself (on GitHub, with the button \"Raw\")"
        }
        return start.hasPrefix("{\\rtf") ? "this is a document with formatting (RTF), not a lab file: save it as plain text" : nil
    }

    /// Explains what to do with the YAML file of another program; nil if it may be a lab.
    static func advice(root: Node) -> String? {
        guard case .mapping(let mapping) = root else { return nil }
        let keys = Set(mapping.keys.compactMap(\.scalar?.string))
        guard keys.isDisjoint(with: ["machines", "managers", "workers", "steps"]) else { return nil }
        // The first format of Compose has no key "services".
        let isOldCompose =
            !mapping.isEmpty
            && mapping.values.allSatisfy { value in
                guard case .mapping(let service) = value else { return false }
                return service.keys.contains { ["image", "build"].contains($0.scalar?.string) }
            }
        if keys.contains("services") || isOldCompose {
            return """
                this is a Compose file, which describes services; a lab file describes the machines on which they run. Bring up a lab, \
                such as one with the lines "name: my-lab", "managers: 1" and "workers: 2" in my-lab.yaml, and deploy this file there: \
                lab up my-lab.yaml; eval $(lab env my-lab); docker stack deploy --compose-file FILE my-stack
                """
        }
        return keys.isSuperset(of: ["apiVersion", "kind"])
            ? "this file describes an object of Kubernetes, not a lab: labs run Docker Swarm, which deploys Compose files" : nil
    }
}
