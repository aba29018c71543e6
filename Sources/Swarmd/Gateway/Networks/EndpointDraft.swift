import DockerAPI
import DockerAPIServer
import IPAddresses
import SwarmModel

/// A container's settings for one network (`EndpointSettings` of the Engine API).
struct EndpointDraft: Sendable {
    /// The settings as the client sent them.
    let value: JSONValue
    private let settings: Settings

    private struct Settings: Decodable {
        var addresses: Addresses?
        var aliases: [String]?
        var mac: String?
        var id: String?

        struct Addresses: Decodable {
            var address: String?
            var address6: String?

            enum CodingKeys: String, CodingKey {
                case address = "IPv4Address"
                case address6 = "IPv6Address"
            }
        }

        enum CodingKeys: String, CodingKey {
            case addresses = "IPAMConfig"
            case aliases = "Aliases"
            case mac = "MacAddress"
            case id = "EndpointID"
        }
    }

    /// - Parameter value: `null` for the defaults.
    init(_ value: JSONValue = .null) {
        self.value = value
        settings = (try? JSONBody.decode(Settings.self, from: value)) ?? Settings()
    }

    /// Returns the request for the leader.
    ///
    /// - Parameters:
    ///   - network: The network, as named by the client.
    ///   - hostname: The container's hostname, which other containers can resolve; empty for its short ID.
    func draft(network: String, container: String?, hostname: String, nameservers: [String] = []) -> ContainerAttachmentRequest {
        ContainerAttachmentRequest(
            network: network, address: settings.addresses?.address.flatMap { $0.isEmpty ? nil : $0 },
            aliases: (settings.aliases ?? []) + (hostname.isEmpty ? [] : [hostname]),
            containerName: container, nameservers: nameservers)
    }

    /// The MAC address that belongs to the requested address in an overlay network.
    var derivedMAC: String? { IPv4Address(settings.addresses?.address ?? "").map { "\(MACAddress(overlay: $0))" } }

    /// Returns false for a MAC address of the user's choice. Clients that recreate a container only copy it from `docker inspect`.
    func accepts(mac: String) -> Bool {
        mac.isEmpty || mac.lowercased() == derivedMAC || (mac == settings.mac && settings.id?.isEmpty == false)
    }

    static func macError(in network: String) -> APIError {
        APIError(400, "Could not attach to network \(network): overlay networks derive the MAC address from the IP address")
    }

    /// Returns the settings for the engine, with the allocated address.
    ///
    /// - Parameter setsMAC: True if the client's API version has a MAC address for each network.
    /// - Throws: Status 400 for settings that an overlay network does not support.
    func value(for attachment: ContainerAttachment, setsMAC: Bool) throws(APIError) -> JSONValue {
        var value = value.object
        // Settings that a client has copied from another container have the swarm's ID, which the engine does not know.
        value[field: "NetworkID"] = nil
        guard let address = attachment.address else { return value }
        guard (settings.addresses?.address6 ?? "").isEmpty else {
            throw APIError(
                400, "Could not attach to network \(attachment.network): overlay networks do not support IPv6 addresses")
        }
        guard accepts(mac: settings.mac ?? "") else { throw Self.macError(in: attachment.network) }
        var addresses = value.object(field: "IPAMConfig")
        addresses[field: "IPv4Address"] = .string("\(address)")
        value[field: "IPAMConfig"] = addresses
        if setsMAC { value[field: "MacAddress"] = .string("\(MACAddress(overlay: address))") }
        return value
    }
}
