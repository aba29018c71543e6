import Foundation

/// The content that a browser's key opens, and its rights there.
struct PageVisit: Sendable {
    var state: PageState
    /// The lab behind the page; nil while there is none.
    var page: @Sendable () async -> LivePage?
    /// Handles requests to a class. Returns false for those that do not reach the lab.
    var admit: @Sendable (PageRequest, UUID) async -> Bool = { _, _ in true }
    /// Called when the browser has left.
    var leave: @Sendable (UUID) async -> Void = { _ in }
    /// Tells the page what it may do.
    var welcome: Welcome?

    struct Welcome: Encodable, Sendable {
        var type = "welcome"
        var role: String
        /// The name of this browser in the page's content.
        var id: UUID
        /// The time here in milliseconds since 1970: the browser's clock may be wrong.
        var time = Int64(Date().timeIntervalSince1970 * 1000)
    }
}

/// The answer to a browser's first message.
enum PageEntrance: Sendable {
    case visit(PageVisit)
    /// Another host has the page, at this address.
    case elsewhere(String)
    /// The page is called by an address that is no longer valid.
    case refused
    /// People type keys of classes, so they may try again.
    case unknownKey
}
