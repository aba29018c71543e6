extension Writes {
    /// Reads the key `writes` of a lab.
    init?(of lab: MappingReader, _ steps: StepReader) {
        guard let reader = lab.mapping("writes", "\"writes\"", keys: LabKeys.writes), reader.require("write"),
            reader.require("read"),
            let write = reader.string("write"), let read = reader.string("read"),
            let place = reader.has("on") ? steps.readPlace(reader) : .host
        else { return nil }
        steps.checkReferences(write, reader.keyNode("write"))
        steps.checkReferences(read, reader.keyNode("read"))
        self.init(write: write, read: read, place: place, timeout: reader.duration("timeout") ?? .seconds(10))
    }
}
