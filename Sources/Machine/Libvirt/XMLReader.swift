internal import CLibvirt
import Glibc

/// An element of an XML document, which XPath expressions search: for example `/volume/backingStore/path`, or `source/@file`.
public struct XMLReader {
    private let document: Document
    private let node: OpaquePointer

    /// Returns the root element; nil if the text is not XML.
    public init?(_ text: String) {
        guard let size = Int32(exactly: text.utf8.count), let pointer = parseXML(text, size) else { return nil }
        let document = Document(pointer)
        guard let root = rootXMLNode(pointer) else { return nil }
        self.init(document, root)
    }

    private init(_ document: Document, _ node: OpaquePointer) { (self.document, self.node) = (document, node) }

    public func elements(at path: String) -> [XMLReader] {
        var count: Int32 = 0
        let nodes = selectXMLNodes(node, path, &count)
        defer { free(nodes) }
        return UnsafeBufferPointer(start: nodes, count: Int(count)).compactMap { $0.map { XMLReader(document, $0) } }
    }

    /// The texts of all elements or attributes that match the expression.
    public func texts(at path: String) -> [String] { elements(at: path).compactMap { Self.consume(textOfXMLNode($0.node)) } }

    public func text(at path: String) -> String? { texts(at: path).first }

    /// The value of an attribute.
    public subscript(attribute: String) -> String? { text(at: "@\(attribute)") }

    public func set(_ attribute: String, to value: String) { setXMLAttribute(node, attribute, value) }

    /// Replaces everything in the element by a text.
    public func setText(_ text: String) {
        for child in elements(at: "node()") { child.remove() }
        appendXMLText(node, text)
    }

    /// Takes the element out of its document.
    public func remove() {
        unlinkXMLNode(node)
        document.removed.insert(node)
    }

    /// The whole document, with all changes.
    public var documentText: String? { Self.consume(serializeXML(document.pointer)) }

    /// Converts a string that the library has allocated, and frees it.
    private static func consume(_ text: UnsafeMutablePointer<CChar>?) -> String? {
        defer { free(text) }
        return text.map { String(cString: $0) }
    }

    /// Owns the memory of all elements.
    private final class Document {
        let pointer: OpaquePointer
        var removed: Set<OpaquePointer> = []

        init(_ pointer: OpaquePointer) { self.pointer = pointer }

        deinit {
            for node in removed { freeXMLNode(node) }
            freeXMLDocument(pointer)
        }
    }
}

/// Names an object for error messages from its XML: "network lab", or "a network" if it has no name.
func elementTitle(_ kind: String, inXML xml: String) -> String {
    if let name = XMLReader(xml)?.text(at: "/*/name"), !name.isEmpty { return "\(kind) \(name)" }
    return "a \(kind)"
}
