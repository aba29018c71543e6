/// Validates machine names.
public enum MachineName {
    /// Returns the problem with a new machine's name, or nil if it is valid.
    ///
    /// Names consist of letters, digits, `-` and `.`, and begin with a letter or digit (docker-machine's rule). Because they are
    /// also hostnames, no part between dots may be empty, and Linux allows 64 characters (gethostname(2)).
    public static func problem(with name: String) -> String? {
        problem(with: name, limit: 63).map { "\(invalid)\($0)" }
    }

    /// Returns true if a machine can have this name. Former releases created machines with longer names.
    package static func isValid(_ name: String) -> Bool { problem(with: name, limit: 253) == nil }

    /// Returns the end of the message.
    private static func problem(with name: String, limit: Int) -> String? {
        let alphanumeric = { (scalar: Unicode.Scalar) in
            switch scalar {
            case "a"..."z", "A"..."Z", "0"..."9": true
            default: false
            }
        }
        let scalars = name.unicodeScalars
        guard let first = scalars.first, alphanumeric(first),
            scalars.allSatisfy({ alphanumeric($0) || $0 == "-" || $0 == "." })
        else { return "" }
        let parts = name.split(separator: ".", omittingEmptySubsequences: false)
        if parts.contains(where: \.isEmpty) { return ", and no part between dots may be empty" }
        if parts.contains(where: { $0.utf8.count > 63 }) || name.utf8.count > limit { return ", at most 63 of them" }
        return nil
    }

    private static let invalid = "Invalid hostname specified. Allowed hostname chars are: 0-9a-zA-Z . -"
}
