/// The commands of a writer that stores numbered values beside the steps of a lab.
public struct Writes: Sendable, Equatable {
    /// Stores the number `$N`. The exit status 0 acknowledges it.
    public let write: String
    /// Prints all stored numbers.
    public let read: String
    public let place: Step.Place
    /// The time limit of one write.
    public let timeout: Duration

    package var references: [String] { [write, read].flatMap { VariableText($0).references } }
}

extension Writes {
    static let keys = ["write", "read", "on", "timeout"]

    /// Reads the key `writes` of a lab.
    init?(of lab: MappingReader, _ steps: StepReader) {
        guard let reader = lab.mapping("writes", "\"writes\"", keys: Self.keys), reader.require("write"), reader.require("read"),
            let write = reader.string("write"), let read = reader.string("read"),
            let place = reader.has("on") ? steps.readPlace(reader) : .host
        else { return nil }
        steps.checkReferences(write, reader.keyNode("write"))
        steps.checkReferences(read, reader.keyNode("read"))
        self.init(write: write, read: read, place: place, timeout: reader.duration("timeout") ?? .seconds(10))
    }
}
