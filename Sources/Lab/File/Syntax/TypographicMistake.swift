/// A character that word processors and web pages put in place of one that YAML or the shell knows.
struct TypographicMistake {
    var character: Character
    var index: String.Index

    private static let quotes: Set<Character> = ["“", "”", "„", "‟", "‘", "’", "‚", "«", "»"]
    private static let dashes: Set<Character> = ["–", "—"]

    var message: String {
        Self.quotes.contains(character)
            ? "\(character) is a typographic quote, which is part of the text: write \" or '"
            : "\(character) is a typographic dash: write - or --"
    }

    /// Finds a value in typographic quotes.
    init?(value: String) {
        guard let first = value.first, let last = value.last, value.count > 1, Self.quotes.contains(first),
            Self.quotes.contains(last)
        else { return nil }
        self.init(character: first, index: value.startIndex)
    }

    /// Finds such a quote where a value begins in a line of YAML.
    init?(line: Substring) {
        var previous: Character?
        for index in line.indices where line[index] != " " && line[index] != "\t" {
            if Self.quotes.contains(line[index]), previous.map({ ":-,[{?".contains($0) }) ?? true {
                self.init(character: line[index], index: index)
                return
            }
            previous = line[index]
        }
        return nil
    }

    /// Finds such a character where a word begins in a shell command, outside of quotes.
    init?(command: String) {
        var quote: Character?
        var previous: Character = " "
        for index in command.indices {
            let character = command[index]
            if character == "\"" || character == "'", previous != "\\" {
                if quote == nil { quote = character } else if quote == character { quote = nil }
            }
            let beginsWord = previous.isWhitespace || previous == "="
            let follower = command[command.index(after: index)...].first
            if quote == nil, beginsWord,
                Self.quotes.contains(character) || (Self.dashes.contains(character) && follower?.isLetter == true)
            {
                self.init(character: character, index: index)
                return
            }
            previous = character
        }
        return nil
    }

    private init(character: Character, index: String.Index) {
        self.character = character
        self.index = index
    }
}
