import DockerAPI
import DockerAPIServer
import HTTPFraming
import NIOCore

/// Decodes request bodies with the engine's checks and error texts.
enum JSONBody {
    /// - Returns: Nil for an empty body, which the engine treats as an empty object.
    /// - Throws: Status 400.
    static func decode<Value: Decodable>(_: Value.Type, from body: ByteBuffer, contentType: String?) throws(APIError) -> Value? {
        try check(contentType, isEmpty: body.readableBytes == 0)
        guard body.readableBytes > 0 else { return nil }
        guard body.readableBytesView.contains(where: { !whitespace.contains($0) }) else {
            throw APIError(400, "invalid JSON: got EOF while reading request body")
        }
        // `null` means the defaults.
        return try decode(Value?.self, from: body.readableBytesView)
    }

    /// Decodes a JSON text of a client.
    ///
    /// - Throws: Status 400.
    static func decode<Value: Decodable>(_ type: Value.Type, from json: some Sequence<UInt8>) throws(APIError) -> Value {
        try decode(type, from: JSONParser.parse(json))
    }

    /// - Throws: Status 400.
    static func decode<Value: Decodable>(_: Value.Type, from value: JSONValue) throws(APIError) -> Value {
        do {
            return try Value(from: JSONValueDecoder(value: value))
        } catch let error as DecodingError {
            throw APIError(400, "invalid JSON: " + text(error))
        } catch {
            throw APIError(400, "invalid JSON: \(error)")
        }
    }

    private static let whitespace = Set("\t\r\n ".utf8)

    private static func check(_ contentType: String?, isEmpty: Bool) throws(APIError) {
        guard let contentType, !contentType.isEmpty else {
            if isEmpty { return }
            throw APIError(400, "malformed Content-Type header (): mime: no media type")
        }
        let kind = HeaderFields.trimmed(contentType.prefix { $0 != ";" }).lowercased()
        guard kind == "application/json" else {
            throw APIError(400, "unsupported Content-Type header (\(contentType)): must be 'application/json'")
        }
    }

    private static func text(_ error: DecodingError) -> String {
        func field(_ context: DecodingError.Context) -> String {
            context.codingPath.map(\.stringValue).joined(separator: ".")
        }
        switch error {
        case .typeMismatch(_, let context), .valueNotFound(_, let context):
            return "wrong type for \(context.codingPath.isEmpty ? "the request body" : field(context))"
        case .keyNotFound(let key, let context):
            return "\((context.codingPath + [key]).map(\.stringValue).joined(separator: ".")) is missing"
        case .dataCorrupted(let context):
            return "invalid value for \(field(context)): \(context.debugDescription)"
        @unknown default: return "\(error)"
        }
    }
}
