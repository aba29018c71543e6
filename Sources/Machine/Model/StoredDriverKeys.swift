/// The entries of a driver's configuration that the first releases have stored under other names.
struct StoredDriverKeys: Decodable {
    var swarmdDigest: String?

    private enum CodingKeys: String, CodingKey {
        case swarmdDigest = "Injected"
    }
}
