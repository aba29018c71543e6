import SeededRandom

/// A fault on random hosts, and its repair.
struct Fault: CustomStringConvertible {
    enum Kind: String, CaseIterable {
        case killedSwarmd, killedStore, pausedSwarmd, pausedStore, noPower
        case isolatedHost, separatedHosts, muteHost, deafHost
        case fullDisk, slowStore
    }

    let kind: Kind
    /// The hosts concerned first, then the others.
    private let all: [Host]
    private let count: Int
    private var hosts: ArraySlice<Host> { all.prefix(count) }

    init(_ kind: Kind, among hosts: [Host], using random: inout SeededRandom) {
        self.kind = kind
        all = hosts.shuffled(using: &random)
        let usual = [1, 1, 2, hosts.count][Int.random(in: 0..<4, using: &random)]
        count =
            switch kind {
            case .isolatedHost, .muteHost, .deafHost: 1
            case .separatedHosts: 2
            default: usual
            }
    }

    var description: String { "\(kind) \(hosts.map(\.name).joined(separator: " "))" }

    func begin(in cluster: Cluster) async throws {
        switch kind {
        case .killedSwarmd: for host in hosts { try await host.killSwarmd() }
        // swarmd may be restarting it already.
        case .killedStore: try await onHosts("pkill -KILL -x etcd || true")
        case .pausedSwarmd: try await onHosts("pkill -STOP -x swarmd")
        case .pausedStore: try await onHosts("pkill -STOP -x etcd || true")
        case .noPower: try await cluster.powerOff(Array(hosts))
        case .isolatedHost: try await Environment.run(["partition", all[0].name, "rest"])
        case .separatedHosts: try await Environment.run(["partition", all[0].name, all[1].name])
        case .muteHost: try await Environment.run(["partition", "--one-way", all[0].name, "rest"])
        case .deafHost: try await Environment.run(["partition", "--one-way", "rest", all[0].name])
        case .fullDisk: try await onHosts("dd if=/dev/zero of=/var/lib/docker/swarm/ballast bs=1M 2>/dev/null || true")
        // As with a slow disk, it answers late. It runs for a fifth of the time.
        case .slowStore:
            try await onHosts(
                """
                while :; do pkill -STOP -x etcd; sleep 0.2; pkill -CONT -x etcd; sleep 0.05; done >/dev/null 2>&1 &
                echo $! >/run/slow
                """)
        }
    }

    func end(in cluster: Cluster) async throws {
        switch kind {
        case .killedSwarmd: for host in hosts { try await host.startSwarmd() }
        case .killedStore: break
        case .pausedSwarmd: try await onHosts("pkill -CONT -x swarmd")
        case .pausedStore: try await onHosts("pkill -CONT -x etcd || true")
        case .noPower: try await cluster.powerOn(Array(hosts))
        case .isolatedHost, .separatedHosts, .muteHost, .deafHost: try await Environment.run(["heal"])
        case .fullDisk: try await onHosts("rm /var/lib/docker/swarm/ballast")
        case .slowStore: try await onHosts("kill $(cat /run/slow); pkill -CONT -x etcd || true")
        }
    }

    private func onHosts(_ line: String) async throws {
        for host in hosts { try await host.sh(line) }
    }
}
