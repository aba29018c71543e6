import MachineModel

/// Syntax rules for names in lab files.
public enum Names {
    package static let labRule =
        "a lab name consists of lower-case letters, digits and hyphens, begins with a letter or digit, and has at most 63 characters"
    static let machineRule =
        "a machine name consists of letters, digits, hyphens and dots, begins with a letter or digit, and has at most 63 characters"
    package static let checkpointRule =
        "a checkpoint name consists of letters, digits, hyphens, underscores and dots, begins with a letter or digit, "
        + "has at most 63 characters, and is no number"
    static let variableRule = "a variable name consists of letters, digits and underscores and does not begin with a digit"

    public static func isLab(_ name: String) -> Bool {
        fits(name) { isLower($0) || isDigit($0) || $0 == "-" } && first(name) { isLower($0) || isDigit($0) }
    }

    /// Machine names are host names, which Linux limits to 64 bytes.
    package static func isMachine(_ name: String) -> Bool {
        name.utf8.count <= 63 && MachineName.problem(with: name) == nil
    }

    /// Checkpoint names are valid file names, too. QEMU would take a number for the ID of a snapshot.
    package static func isCheckpoint(_ name: String) -> Bool {
        fits(name) { isLower($0) || isUpper($0) || isDigit($0) || "-_.".unicodeScalars.contains($0) }
            && first(name) { isLower($0) || isUpper($0) || isDigit($0) } && !name.contains("..") && !name.hasSuffix(".")
            && !name.unicodeScalars.allSatisfy(isDigit)
    }

    /// True for the names that `lab run --checkpoint-steps` uses.
    package static func isStepCheckpoint(_ name: String) -> Bool { name.wholeMatch(of: #/step-[0-9]+/#) != nil }

    static func isVariable(_ name: String) -> Bool {
        fits(name) { isLower($0) || isUpper($0) || isDigit($0) || $0 == "_" } && first(name) { !isDigit($0) }
    }

    private static func fits(_ name: String, _ allowed: (Unicode.Scalar) -> Bool) -> Bool {
        (1...63).contains(name.unicodeScalars.count) && name.unicodeScalars.allSatisfy(allowed)
    }
    private static func first(_ name: String, _ allowed: (Unicode.Scalar) -> Bool) -> Bool {
        name.unicodeScalars.first.map(allowed) ?? false
    }
    private static func isLower(_ scalar: Unicode.Scalar) -> Bool { ("a"..."z").contains(scalar) }
    private static func isUpper(_ scalar: Unicode.Scalar) -> Bool { ("A"..."Z").contains(scalar) }
    private static func isDigit(_ scalar: Unicode.Scalar) -> Bool { ("0"..."9").contains(scalar) }
}
