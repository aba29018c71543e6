import Glibc

/// An element of an XML document, which XPath expressions search: for example `/volume/backingStore/path`, or `source/@file`.
public struct XMLReader {
    private let document: Document
    private let node: OpaquePointer
    private var library: LibXML { document.library }

    /// Returns the root element; nil if the text is not XML.
    public init?(_ text: String) {
        guard let library = LibXML.shared, let size = Int32(exactly: text.utf8.count),
            let pointer = library.readMemory(text, size, nil, "UTF-8", LibXML.quietAndOffline)
        else { return nil }
        let document = Document(library, pointer)
        guard let root = library.rootElement(pointer) else { return nil }
        self.init(document, root)
    }

    private init(_ document: Document, _ node: OpaquePointer) { (self.document, self.node) = (document, node) }

    public func elements(at path: String) -> [XMLReader] {
        guard let context = library.newContext(document.pointer) else { return [] }
        defer { library.freeContext(context) }
        guard let result = library.evaluate(node, path, context) else { return [] }
        defer { library.freeResult(result) }
        return LibXML.nodes(of: result).map { XMLReader(document, $0) }
    }

    /// The texts of all elements or attributes that match the expression.
    public func texts(at path: String) -> [String] { elements(at: path).compactMap { LibXML.string(library.content($0.node)) } }

    public func text(at path: String) -> String? { texts(at: path).first }

    /// The value of an attribute.
    public subscript(attribute: String) -> String? { text(at: "@\(attribute)") }

    public func set(_ attribute: String, to value: String) { _ = library.setAttribute(node, attribute, value) }

    /// Replaces everything in the element by a text.
    public func setText(_ text: String) {
        for child in elements(at: "node()") { child.remove() }
        library.addText(node, text)
    }

    /// Takes the element out of its document.
    public func remove() {
        library.unlink(node)
        document.removed.insert(node)
    }

    /// The whole document, with all changes.
    public var documentText: String? {
        var text: UnsafeMutablePointer<CChar>?
        var size: Int32 = 0
        library.dump(document.pointer, &text, &size, "UTF-8")
        return LibXML.string(text)
    }

    /// Owns the memory of all elements.
    private final class Document {
        let library: LibXML
        let pointer: OpaquePointer
        var removed: Set<OpaquePointer> = []

        init(_ library: LibXML, _ pointer: OpaquePointer) { (self.library, self.pointer) = (library, pointer) }

        deinit {
            for node in removed { library.freeNode(node) }
            library.freeDocument(pointer)
        }
    }
}

/// Names an object for error messages from its XML: "network lab", or "a network" if it has no name.
func elementTitle(_ kind: String, inXML xml: String) -> String {
    if let name = XMLReader(xml)?.text(at: "/*/name"), !name.isEmpty { return "\(kind) \(name)" }
    return "a \(kind)"
}
