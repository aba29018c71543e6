import DockerAPI
import DockerAPIServer
import FoundationEssentials
import NIOCore
import SwarmModel

/// Translates between the IDs of swarm networks and those of their local counterparts, so that clients see one ID for a network.
actor NetworkIDs {
    private struct Counterpart {
        var swarmID: String
        var isOverlay: Bool
    }

    /// Removed networks stay known up to this number, because events and stopped containers still name them.
    private static let capacity = 4096
    private static let idLength = 64

    private let engine: Engine
    /// By the engine's ID; nil for the engine's own networks. An ID never changes its meaning.
    private var counterparts: [String: Counterpart?] = [:]

    init(_ engine: Engine) { self.engine = engine }

    /// Reads the engine's networks. If it does not answer, IDs stay as they are.
    private func refresh(expecting ids: [String] = []) async {
        guard let response = try? await engine.get("/networks"), response.status == 200,
            let networks = try? JSONDecoder().decode([NetworkLookup.Local].self, from: Data(response.body.readableBytesView))
        else { return }
        if counterparts.count > Self.capacity { counterparts = [:] }
        for id in ids where counterparts[id] == nil { counterparts[id] = .some(nil) }
        for network in networks {
            counterparts[network.id] = .some(network.swarmID.map { Counterpart(swarmID: $0, isOverlay: network.isOverlay) })
        }
    }

    /// Returns the engine's IDs of the swarm networks whose IDs begin with one of the texts.
    func localIDs(for prefixes: Set<String>) async -> [String] {
        await refresh()
        return counterparts.filter { entry in prefixes.contains { entry.value?.swarmID.hasPrefix($0) == true } }.map(\.key)
    }

    /// Returns the JSON of containers with the swarm's IDs. Everything else stays byte for byte.
    func translated(containers body: ByteBuffer) async -> ByteBuffer {
        let places = Self.placesOfIDs(in: body)
        let ids = places.map { body.getString(at: $0, length: Self.idLength) ?? "" }
        if ids.contains(where: { counterparts[$0] == nil }) { await refresh(expecting: ids) }
        var (result, copied) = (ByteBuffer(), body.readerIndex)
        for (place, id) in zip(places, ids) {
            guard let counterpart = counterparts[id] ?? nil else { continue }
            result.writeBytes(body.readableBytesView[copied..<place])
            result.writeString(counterpart.swarmID)
            copied = place + Self.idLength
        }
        result.writeBytes(body.readableBytesView[copied...])
        return result
    }

    /// Returns an event of the engine with the swarm's ID and driver; nil if it concerns no swarm network.
    func translated(event: JSONValue) async -> JSONValue? {
        guard event["Type"]?.string == "network", var actor = event["Actor"], let id = actor["ID"]?.string, !id.isEmpty else {
            return nil
        }
        if counterparts[id] == nil { await refresh(expecting: [id]) }
        guard let counterpart = counterparts[id] ?? nil else { return nil }
        actor["ID"] = .string(counterpart.swarmID)
        if counterpart.isOverlay { actor["Attributes"]?["type"] = .string("overlay") }
        var event = event
        event["Actor"] = actor
        return event
    }

    /// Returns the indices of the values that are IDs of the engine's networks. Quotes within JSON strings are escaped, so no
    /// string contains these keys.
    private static func placesOfIDs(in body: ByteBuffer) -> [Int] {
        body.withUnsafeReadableBytes { bytes in
            var places: [Int] = []
            for index in bytes.indices.dropLast()
            where bytes[index] == UInt8(ascii: "\"") && bytes[index + 1] == UInt8(ascii: "N") {
                guard let key = keys.first(where: bytes[index...].starts(with:)) else { continue }
                let value = bytes[(index + key.count)...].prefix { $0 != UInt8(ascii: "\"") }
                if value.count == idLength { places.append(body.readerIndex + value.startIndex) }
            }
            return places
        }
    }

    private static let keys = ["NetworkID", "NetworkMode"].map { Array("\"\($0)\":\"".utf8) }
}
