import DockerAPI
import DockerAPIServer
import NIOCore
import SwarmModel

/// The network settings in the body of `POST /containers/create`. The rest of the body stays unchanged.
struct ContainerDraft: Sendable {
    private let body: JSONValue
    /// The container's first network; empty for the engine's default network.
    let mode: String
    /// Requested settings by network, as named by the client.
    let endpoints: [String: EndpointDraft]
    let nameservers: [String]
    private let hostname: String
    private let mac: String

    private struct Read: Decodable {
        var host: Host?
        var hostname: String?
        var mac: String?

        struct Host: Decodable {
            var mode: String?
            var nameservers: [String]?

            enum CodingKeys: String, CodingKey {
                case mode = "NetworkMode"
                case nameservers = "Dns"
            }
        }

        enum CodingKeys: String, CodingKey {
            case host = "HostConfig"
            case hostname = "Hostname"
            case mac = "MacAddress"
        }
    }

    /// Returns nil for a malformed body, which the engine rejects itself.
    init?(_ body: ByteBuffer) {
        guard let body = try? JSONParser.parse(body.readableBytesView), let read = try? JSONBody.decode(Read.self, from: body)
        else { return nil }
        self.body = body
        mode = read.host?.mode ?? ""
        nameservers = read.host?.nameservers ?? []
        hostname = read.hostname ?? ""
        mac = read.mac ?? ""
        endpoints = Dictionary(
            body.object(field: Self.networking).object(field: Self.endpointsConfig).members.map {
                ($0.name, EndpointDraft($0.value))
            }
        ) { _, last in last }
    }

    private static let networking = "NetworkingConfig"
    private static let endpointsConfig = "EndpointsConfig"

    /// Networks that may belong to the swarm, in the order of attachment.
    var networks: [String] {
        ([mode] + endpoints.keys.sorted()).reduce(into: []) { names, name in
            if Self.mayBelongToSwarm(name), !names.contains(name) { names.append(name) }
        }
    }

    /// Returns false for the network modes that every engine has.
    static func mayBelongToSwarm(_ mode: String) -> Bool {
        !mode.hasPrefix("container:") && !["", "default", "bridge", "host", "none", "nat"].contains(mode)
    }

    func draft(of network: String, container: String?) -> ContainerAttachmentRequest {
        let endpoint = endpoints[network] ?? EndpointDraft()
        return endpoint.draft(network: network, container: container, hostname: hostname, nameservers: nameservers)
    }

    /// Returns the body for the engine, with the allocated addresses.
    ///
    /// - Parameters:
    ///   - attachments: Attachments by network, as named by the client.
    ///   - setsMAC: True if the client's API version has a MAC address for each network.
    /// - Throws: Status 400 for settings that an overlay network does not support.
    func text(with attachments: [String: ContainerAttachment], setsMAC: Bool) throws -> ByteBuffer {
        var body = body
        var networking = body.object(field: Self.networking)
        networking[field: Self.endpointsConfig] = .object(
            try Set(endpoints.keys).union(attachments.keys).sorted().map { name in
                let endpoint = endpoints[name] ?? EndpointDraft()
                guard let attachment = attachments[name] else { return (name, endpoint.value) }
                return (attachment.network, try endpoint.value(for: attachment, setsMAC: setsMAC))
            })
        body[field: Self.networking] = networking
        var host = body.object(field: "HostConfig")
        if let attachment = attachments[mode] {
            host[field: "NetworkMode"] = .string(attachment.network)
            if let address = attachment.address {
                guard mac.isEmpty || endpoints.values.contains(where: { $0.accepts(mac: mac) }) else {
                    throw EndpointDraft.macError(in: attachment.network)
                }
                body[field: "MacAddress"] = setsMAC ? nil : .string("\(MACAddress(overlay: address))")
            }
        }
        let ordered = [attachments[mode]].compactMap { $0 } + attachments.sorted { $0.key < $1.key }.map(\.value)
        if let resolver = ordered.compactMap(\.resolver).first {
            host[field: "Dns"] = .array((["\(resolver)"] + Nameservers(nameservers).fallbacks).map(JSONValue.string))
        }
        body[field: "HostConfig"] = host
        return ByteBuffer(string: body.text)
    }
}
