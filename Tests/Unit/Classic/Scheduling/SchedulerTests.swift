import Testing

@testable import ClassicScheduling

@Suite struct SchedulerTests {
    /// Three engines with 4 CPUs and 1000 bytes of memory.
    private static let engines = ["node-1", "node-2", "node-3"].map { name in
        var candidate = Candidate(id: "ID-\(name)", name: name)
        (candidate.totalCPUs, candidate.totalMemory) = (4, 1000)
        candidate.labels = ["storage": name == "node-2" ? "ssd" : "disk", "region": "eu-\(name.last ?? "0")"]
        candidate.images = [ImageNames(id: "sha256:\(name)", tags: name == "node-3" ? ["redis:6"] : ["nginx:latest"])]
        return candidate
    }

    private static func container(_ name: String, labels: [String: String] = [:]) -> PlacedContainer {
        var container = PlacedContainer(identity: ContainerIdentity(id: "id-of-\(name)", names: ["/\(name)"]))
        container.labels = labels
        return container
    }

    private func select(
        _ scheduler: Scheduler = Scheduler(), from engines: [Candidate] = Self.engines,
        _ configure: (inout PlacementRequest) -> Void = { _ in }
    ) throws(SchedulingError) -> [String] {
        var request = PlacementRequest()
        configure(&request)
        var generator = SystemRandomNumberGenerator()
        return try scheduler.select(request, from: engines, using: &generator).map(\.name)
    }

    @Test(arguments: [
        ("storage==ssd", ["node-2"]), ("storage!=ssd", ["node-1", "node-3"]), ("storage==s*", ["node-2"]),
        ("node==node-3", ["node-3"]), ("node==ID-node-1", ["node-1"]), ("node==/node-[12]/", ["node-1", "node-2"]),
        ("node==/(?i)NODE-1/", ["node-1"]), ("region!=/eu-[13]/", ["node-2"]), ("node==~node-2", ["node-2"]),
        // Nothing satisfies this preference.
        ("storage==~tape", ["node-1", "node-2", "node-3"]),
    ])
    func `constraints select engines`(constraint: String, expected: [String]) throws {
        #expect(try select { $0.constraints = [constraint] }.sorted() == expected)
    }

    @Test(arguments: [
        ("container==web", ["node-1"]), ("container==id-of-web", ["node-1"]), ("container!=web", ["node-2", "node-3"]),
        ("image==nginx", ["node-1", "node-2"]), ("image==redis:6", ["node-3"]), ("tier==front*", ["node-1"]),
    ])
    func `affinities select engines`(affinity: String, expected: [String]) throws {
        var engines = Self.engines
        engines[0].containers = [Self.container("web", labels: ["tier": "frontend"])]
        #expect(try select(from: engines) { $0.affinities = [affinity] }.sorted() == expected)
    }

    @Test func `a whitelist names engines`() throws {
        #expect(try select { $0.whitelists = ["node==node-1|node-3"] }.sorted() == ["node-1", "node-3"])
    }

    @Test func `engines with an occupied port are excluded`() throws {
        var engines = Self.engines
        engines[0].containers = [Self.container("a")]
        engines[0].containers[0].ports = [PortBinding(port: "80")]
        engines[1].containers = [Self.container("b")]
        engines[1].containers[0].ports = [PortBinding(address: "10.0.0.1", port: "80")]
        #expect(try select(from: engines) { $0.ports = [PortBinding(port: "80")] } == ["node-3"])
        let other = PortBinding(address: "10.0.0.2", port: "80")
        #expect(try select(from: engines) { $0.ports = [other] }.sorted() == ["node-2", "node-3"])
    }

    @Test func `dependent containers share an engine`() throws {
        var engines = Self.engines
        engines[1].containers = [Self.container("db")]
        #expect(try select(from: engines) { $0.links = ["db:database"] } == ["node-2"])
        #expect(try select(from: engines) { $0.volumesFrom = ["db:ro"] } == ["node-2"])
        #expect(try select(from: engines) { $0.networkMode = "container:db" } == ["node-2"])
    }

    @Test func `a label limits the containers of an engine`() throws {
        var engines = Self.engines
        engines[0].labels["containerslots"] = "1"
        engines[0].containers = [Self.container("a")]
        #expect(try select(from: engines).sorted() == ["node-2", "node-3"])
    }

    @Test func `strategies order engines by their load`() throws {
        var engines = Self.engines
        (engines[0].usedCPUs, engines[1].usedCPUs) = (1, 2)
        #expect(try select(from: engines) { $0.cpus = 1 } == ["node-3", "node-1", "node-2"])
        #expect(try select(Scheduler(strategy: .binpack), from: engines) { $0.cpus = 1 } == ["node-2", "node-1", "node-3"])
        // Without reservations, the number of containers decides.
        engines[2].containers = [Self.container("a")]
        #expect(try select(from: engines).last == "node-3")
        #expect(try select(Scheduler(strategy: .binpack), from: engines).first == "node-3")
        // An engine that has just failed once is the last choice.
        engines[0].health = 66
        #expect(try select(from: engines).last == "node-1")
    }

    @Test func `reservations cannot exceed an engine`() throws {
        var engines = Self.engines
        engines[0].usedMemory = 600
        #expect(try select(from: engines) { $0.memory = 500 }.sorted() == ["node-2", "node-3"])
        #expect(throws: SchedulingError("no resources available to schedule container")) { try select { $0.cpus = 5 } }
    }

    @Test func `errors list the conditions`() throws {
        let message = "Unable to find a node that satisfies the following conditions "
        #expect(
            throws: SchedulingError(
                message + "\n[port 80 (Bridge mode)]\n[available container slots]\n[tier!=web (soft=false)]\n[storage==tape]")
        ) {
            try select {
                $0.ports = [PortBinding(port: "80")]
                $0.affinities = ["tier!=web"]
                $0.constraints = ["storage==tape"]
            }
        }
        #expect(
            throws: SchedulingError(message + "\n[available container slots]\nerror from constraint filter: Key 'a b' is invalid")
        ) {
            try select { $0.constraints = ["a b==c"] }
        }
        var engines = Self.engines
        for index in engines.indices { engines[index].health = 0 }
        #expect(throws: SchedulingError("No healthy node available in the cluster")) { try select(from: engines) }
    }

    @Test(arguments: ["storage=ssd", "==ssd", "1a==b", "storage==", "storage==a;b"])
    func `malformed expressions are rejected`(text: String) {
        #expect(throws: SchedulingError.self) { try Expression(text) }
    }

    @Test func `ambiguous names find no container`() {
        let containers = [
            ContainerIdentity(id: "abc1", swarmID: "fff1", names: ["/web"], engineName: "node-1"),
            ContainerIdentity(id: "abd2", names: ["/web"], engineName: "node-2"), ContainerIdentity(id: "b3", names: ["/abc"]),
        ]
        func find(_ text: String) -> String? { ContainerIdentity.find(text, in: containers, identity: \.self)?.id }
        #expect(find("web") == nil)
        #expect(find("node-2/web") == "abd2")
        #expect(find("ab") == nil)
        // A name precedes the start of an ID.
        #expect(find("abc") == "b3")
        #expect(find("fff") == "abc1")
    }
}
