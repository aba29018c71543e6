extension Int {
    /// Returns the number with a noun in the singular or the plural.
    package func counted(_ noun: String) -> String { "\(self) \(noun)\(self == 1 ? "" : "s")" }
}
