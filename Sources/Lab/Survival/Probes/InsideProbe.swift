import DockerAPI
import LabCore
import LabFile
import Processes

/// The TCP ports of a task, as other tasks reach them in its network.
struct InsideProbe: Sendable {
    /// The state of a container's ports.
    struct Scan: Sendable {
        struct Listener: Sendable, Hashable {
            let port: Int
            let program: String
            /// The working directory, which databases set to the folder of their data.
            let folder: String
        }

        var image: String?
        var exposed: [Int] = []
        var hasUDPPort = false
        var hasHealthCheck = false
        /// In the order of their ports.
        var listeners: [Listener] = []

        /// The ports of the image first. Programs choose the others from 32768 on anew at each start.
        var ports: [Int] {
            let all = Set(listeners.map(\.port)).sorted()
            return all.filter(exposed.contains) + all.filter { !exposed.contains($0) && $0 < 32768 }
        }

        /// Reads the output of `find-ports.sh`.
        init(_ lines: [String]) {
            for line in lines.prefix(200) {
                if let match = line.wholeMatch(of: #/image (sha256:[0-9a-f]{64})/#) { image = String(match.1) }
                if let match = line.wholeMatch(of: #/exposed (\d{1,5})\/tcp/#), let port = Int(match.1) { exposed.append(port) }
                if let match = line.wholeMatch(of: #/listening (\d{1,5}) (\S{1,40}) ?(.{0,500})/#), let port = Int(match.1) {
                    listeners.append(Listener(port: port, program: String(match.2), folder: String(match.3)))
                }
            }
            hasUDPPort = lines.contains("udp")
            hasHealthCheck = lines.contains("checked")
            listeners.sort { $0.port < $1.port }
        }
    }

    let lab: Workspace
    /// The time limit of one request.
    let timeout: Duration

    func scan(_ container: TaskContainer) async throws -> Scan {
        Scan(try await lab.output(of: ShellScript(PackageResources.find_ports_sh).text(with: [container.id]), on: container.node))
    }

    /// Returns the ports of a task that answer; none if it is in no overlay network.
    ///
    /// - Parameter peers: containers that may ask. Without one in the task's network, it asks its own address.
    func answering(_ ports: [Int], of container: TaskContainer, scheme: Probe.Scheme = .tcp, peers: [TaskContainer] = [])
        async throws
        -> [Int]
    {
        let routes = (peers + [container]).lazy.flatMap { client in
            container.addresses.filter { client.addresses[$0.key] != nil }.map { (client: client, address: $0.value) }
        }
        guard let (client, address) = routes.first else { return [] }
        let arguments = [client.id, scheme.rawValue, address, "\(timeout.seconds)"] + ports.map(String.init)
        let script = ShellScript(PackageResources.ask_inside_sh).text(with: arguments)
        do {
            return try await lab.output(of: script, on: client.node, timeout: timeout * (2 * ports.count + 3)).compactMap {
                Int($0)
            }
        } catch {
            // The client's container has ended, or its node is too slow.
            try Task.checkCancellation()
            return []
        }
    }
}
