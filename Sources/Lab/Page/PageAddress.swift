import Foundation

/// The address of a lab's page, with the key that opens it. Behind `#`, the key reaches neither logs nor other pages.
///
/// It is stored in a small page that leads there, and remains the same until the lab is removed, so that a browser finds the page again.
struct PageAddress: Sendable, Equatable {
    var scheme = "http"
    var host: String
    var port: Int
    var key: String

    var text: String { "\(scheme)://\(host.contains(":") ? "[\(host)]" : host):\(port)/#\(key)" }

    static func newKey() -> String {
        var random = SystemRandomNumberGenerator()
        return (0..<16).map { _ in String(UInt8.random(in: .min ... .max, using: &random), radix: 16).leftPadded }.joined()
    }

    /// - Returns: port and key of the stored address; nil without one.
    static func stored(in file: URL) -> (port: Int, key: String)? {
        guard let text = try? String(contentsOf: file, encoding: .utf8),
            let match = text.firstMatch(of: ##/:([0-9]{1,5})/#([0-9a-f]{32})"/##), let port = Int(match.1)
        else { return nil }
        return (port, String(match.2))
    }

    func store(in file: URL) throws {
        let page = """
            <!DOCTYPE html>
            <meta charset="utf-8">
            <title>lab</title>
            <meta http-equiv="refresh" content="0; url=\(text)">
            <a href="\(text)">lab</a>

            """
        unlink(file.path)
        guard FileManager.default.createFile(atPath: file.path, contents: Data(page.utf8), attributes: [.posixPermissions: 0o600])
        else { throw CocoaError(.fileWriteUnknown, userInfo: [NSFilePathErrorKey: file.path]) }
    }
}

extension String {
    fileprivate var leftPadded: String { count < 2 ? "0" + self : self }
}
