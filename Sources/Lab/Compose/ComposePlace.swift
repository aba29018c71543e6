import Foundation

/// A line of a Compose file.
package struct ComposePlace: Sendable, Hashable {
    package let file: URL
    package let line: Int
}

/// The places of keys, by the name of a service and the keys below it. The service's own name has no keys.
typealias ServicePlaces = [String: [[String]: ComposePlace]]
