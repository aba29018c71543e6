/// Rewrites repeated groups of single characters, such as `(.|\n)*`, as repeated sets.
///
/// ICU keeps a state for each repetition of a group, and runs out of memory in a long log. A set needs one state in all.
enum RepeatedGroups {
    /// Returns an expression with the same matches and groups.
    static func asSets(in text: String) -> String {
        guard text.contains(")*") || text.contains(")+") else { return text }
        // Flags, quotations and nested sets change what the characters of the expression mean.
        guard !text.contains(#/\(\?[a-z-]|\\Q|\[[^\]]*\[|\[\^?\]/#) else { return text }
        // Escapes and sets match first, so that their parentheses are passed over.
        let token = #/\\.|\[(?:\\.|[^\]])*\]|\((?<plain>\?:)?(?<choices>(?:\\.|[^\\()])+)\)(?<count>[*+])(?<mode>[?+])?/#
        return text.replacing(token.matchingSemantics(.unicodeScalar)) { match in
            guard let choices = match.choices, match.mode != "+", let set = set(of: choices) else { return String(match.0) }
            let lazy = match.mode ?? ""
            let last = match.plain == nil ? "(\(set))" : set
            let atLeastOnce = "(?:\(set)*\(lazy)\(last))"
            return match.count == "+" ? atLeastOnce : "\(atLeastOnce)?\(lazy)"
        }
    }

    /// Returns nil unless each alternative matches exactly one character.
    private static func set(of choices: Substring) -> String? {
        var members = ""
        for choice in choices.split(separator: "|", omittingEmptySubsequences: false) {
            if choice == "." {
                members += #"[^\n-\r\x{85}\x{2028}\x{2029}]"#
            } else if choice.wholeMatch(of: #/\\[nrtsSwWdD.-]|\[[^\[\]]+\]/#) != nil {
                members += choice
            } else if choice.utf8.count == 1, let code = choice.utf8.first, !#"\[]{}*+?^$"#.contains(choice) {
                members += #"\x{\#(String(code, radix: 16))}"#
            } else {
                return nil
            }
        }
        return "[\(members)]"
    }
}
