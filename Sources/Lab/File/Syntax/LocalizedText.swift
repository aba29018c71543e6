/// A text in one or several languages.
public struct LocalizedText: Sendable, Equatable, ExpressibleByStringLiteral {
    package struct Version: Sendable, Equatable {
        /// Such as `en` or `pt-br`; nil for a text that serves all readers.
        package var language: String?
        package var text: String
    }

    /// In file order. Readers of other languages get the first one.
    package var versions: [Version]

    public init(_ text: String) { versions = [Version(text: text)] }
    public init(stringLiteral text: String) { self.init(text) }
    init(versions: [Version]) { self.versions = versions }
    package init(en: String, fr: String) { versions = [Version(language: "en", text: en), Version(language: "fr", text: fr)] }

    /// The languages of the text; empty if it serves all readers.
    public var languages: [String] { versions.compactMap(\.language) }

    /// Returns the text in a language, such as `fr`.
    public subscript(language: String) -> String {
        let wanted = Self.code(language)
        let main = wanted.prefix { $0 != "-" }
        let version =
            versions.first { $0.language == wanted } ?? versions.first { $0.language?.prefix { $0 != "-" } == main }
            ?? versions.first
        return version?.text ?? ""
    }

    /// Converts a code or a locale, such as `pt_BR.UTF-8`, to the form that lab files use: `pt-br`.
    static func code(_ locale: String) -> String {
        locale.prefix { $0 != "." && $0 != "@" }.lowercased().replacing("_", with: "-")
    }

    /// The language of the learner's terminal, from the variables of locale(7).
    public static func language(of environment: [String: String]) -> String {
        let locale = ["LC_ALL", "LC_MESSAGES", "LANG"].lazy.compactMap { environment[$0] }.first { !$0.isEmpty } ?? ""
        return ["", "c", "posix"].contains(code(locale)) ? "en" : code(locale)
    }
}
