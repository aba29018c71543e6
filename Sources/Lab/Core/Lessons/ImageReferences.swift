import LabFile

/// Finds the images that a lab's commands and texts name.
enum ImageReferences {
    /// Options of `docker run` and `docker service create` without a value. All others take the next word.
    private static let flags: Set<Substring> = [
        "-d", "--detach", "-i", "--interactive", "-t", "--tty", "-it", "-ti", "-itd", "-dit", "-P", "--publish-all", "--rm",
        "--init",
        "--privileged", "--read-only", "-q", "--quiet", "--with-registry-auth", "--no-healthcheck", "--no-resolve-image", "-a",
        "--all-tags",
    ]

    /// The images of a lab, each once and in order.
    static func all(in topology: Topology) -> [String] {
        var texts: [String] = []
        for step in topology.steps {
            switch step.action {
            case .run(let command, _): texts.append(command)
            case .type(let commands): texts += commands.map(\.text)
            default: break
            }
            texts.append(step.input ?? "")
            if let text = step.exercise?.text.versions.first?.text { texts.append(text) }
        }
        var seen: Set<String> = []
        return texts.flatMap(names).filter { seen.insert($0).inserted }
    }

    static func names(in text: String) -> [String] {
        // Compose files, also inside of commands.
        var found = text.matches(of: #/(?m)^\s*(?:-\s*)?image:\s*["']?([^\s"'#,}]+)/#).map { String($0.1) }
        let joined = text.replacing("\\\n", with: " ")
        for match in joined.matches(
            of: #/\bdocker\s+(?:container\s+|image\s+)?(?:service\s+create|run|create|pull)\s([^\n;|&]*)/#)
        {
            var words = match.1.split(whereSeparator: \.isWhitespace)[...]
            while let word = words.first, word.hasPrefix("-") {
                words = words.dropFirst(word.contains("=") || flags.contains(word) ? 1 : 2)
            }
            if let name = words.first { found.append(String(name.trimmingPrefix("\"").prefix { $0 != "\"" && $0 != "`" })) }
        }
        return found.filter { $0.wholeMatch(of: #/[a-z0-9][A-Za-z0-9._:\/@-]*/#) != nil }
    }
}

/// Fetches the images of a lab into the cache of its registry, so that it works without the internet afterwards.
public struct ImagePull: Sendable {
    let lab: Workspace

    public init(_ lab: Workspace) { self.lab = lab }

    /// - Parameter report: receives each image with its state.
    /// - Returns: true if all images are there.
    public func run(report: @Sendable (String, String) -> Void) async throws -> Bool {
        let images = ImageReferences.all(in: lab.topology)
        let systems = lab.topology.machines.compactMap { lab.request(for: $0).system }
        guard !images.isEmpty || !systems.isEmpty else { throw LabError("lab \"\(lab.name)\" names no images") }
        for (index, system) in systems.enumerated() where !systems[..<index].contains(system) {
            try await lab.fleet.fetch(system) { lab.events(.note($0)) }
            report(system.description, "ready")
        }
        var isComplete = true
        for image in images {
            guard image.prefixMatch(of: #/(localhost|127\.0\.0\.1):/#) == nil else {
                report(image, "comes from a registry in the lab")
                continue
            }
            lab.events(.note("Fetching \(image)"))
            do {
                try await lab.fleet.prefetch(image, for: lab.name, order: lab.topology.imageOrder)
                report(image, "ready")
            } catch {
                try Task.checkCancellation()
                report(image, "not in the cache: \(error)")
                isComplete = false
            }
        }
        return isComplete
    }
}
