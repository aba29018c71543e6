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
        for step in topology.allSteps {
            switch step.action {
            case .run(let command, _): texts.append(command)
            case .type(let commands): texts += commands.map(\.text)
            default: break
            }
            texts.append(step.input ?? "")
            if let text = step.exercise?.instructions(in: "en") { texts.append(text) }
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
