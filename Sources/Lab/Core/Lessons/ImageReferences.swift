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

    /// - Parameter report: receives each image with the reason if it cannot be fetched.
    /// - Returns: true if all images are there.
    public func run(report: @Sendable (String, String?) -> Void) async throws -> Bool {
        let images = ImageReferences.all(in: lab.topology)
        guard !images.isEmpty else { throw LabError("lab \"\(lab.name)\" names no images") }
        if let machine = try await lab.machines().first(where: { $0.state == .running }) {
            return try await pull(images, on: machine.name, report)
        }
        guard try lab.store.load(lab.name) == nil else {
            throw LabError("no machine of lab \"\(lab.name)\" is running; start them with \(lab.command("up"))")
        }
        // One machine is enough.
        var topology = lab.topology
        topology.steps = []
        topology.machines = topology.machines.prefix(1).map { machine in
            var machine = machine
            (machine.role, machine.creation) = (.none, .up)
            return machine
        }
        let small = Workspace(
            topology: topology, file: lab.file, source: lab.source, fleet: lab.fleet, store: lab.store, events: lab.events)
        _ = try await LabUp(small).run()
        let result: Result<Bool, any Error>
        do { result = .success(try await pull(images, on: topology.machines[0].name, report)) } catch { result = .failure(error) }
        _ = try await uninterrupted {
            try await LabDown(small.name, fleet: small.fleet, store: small.store, events: small.events).run()
        }
        return try result.get()
    }

    private func pull(_ images: [String], on machine: String, _ report: @Sendable (String, String?) -> Void) async throws -> Bool
    {
        var isComplete = true
        for image in images {
            lab.events(.machine(machine, "fetching \(image)"))
            let result = try await lab.fleet.run(
                "docker pull --quiet \(image)", on: machine, input: nil, timeout: .seconds(1800), output: { _, _ in })
            report(image, result.succeeded ? nil : result.errorText.nonEmptyLines.last ?? "docker pull failed")
            isComplete = isComplete && result.succeeded
        }
        return isComplete
    }
}
