import Glibc

/// The functions of the libxml2 that libvirt uses.
///
/// The library's file name differs between distributions, so a program that links it starts only on some. All XML comes from libvirt,
/// which has the right one.
struct LibXML: Sendable {
    typealias Text = UnsafePointer<CChar>
    typealias OwnedText = UnsafeMutablePointer<CChar>

    let readMemory: @convention(c) (Text, Int32, Text?, Text?, Int32) -> OpaquePointer?
    let rootElement: @convention(c) (OpaquePointer) -> OpaquePointer?
    let dump: @convention(c) (OpaquePointer, UnsafeMutablePointer<OwnedText?>, UnsafeMutablePointer<Int32>, Text) -> Void
    let freeDocument: @convention(c) (OpaquePointer) -> Void
    let newContext: @convention(c) (OpaquePointer) -> OpaquePointer?
    let freeContext: @convention(c) (OpaquePointer) -> Void
    let evaluate: @convention(c) (OpaquePointer, Text, OpaquePointer) -> UnsafeRawPointer?
    let freeResult: @convention(c) (UnsafeRawPointer) -> Void
    let content: @convention(c) (OpaquePointer) -> OwnedText?
    let setAttribute: @convention(c) (OpaquePointer, Text, Text) -> OpaquePointer?
    let addText: @convention(c) (OpaquePointer, Text) -> Void
    let unlink: @convention(c) (OpaquePointer) -> Void
    let freeNode: @convention(c) (OpaquePointer) -> Void

    /// Nil on a computer without libvirt.
    static let shared = try? LibXML()

    /// `XML_PARSE_NOERROR`, `XML_PARSE_NOWARNING` and `XML_PARSE_NONET`.
    static let quietAndOffline: Int32 = 1 << 5 | 1 << 6 | 1 << 11

    private struct Missing: Error {}

    private init() throws {
        // dlsym also searches the libraries that this one needs.
        guard let libvirt = dlopen("libvirt.so.0", RTLD_NOW) else { throw Missing() }
        func function<Function>(_ name: String) throws -> Function {
            guard let address = dlsym(libvirt, name) else { throw Missing() }
            return unsafeBitCast(address, to: Function.self)
        }
        readMemory = try function("xmlReadMemory")
        rootElement = try function("xmlDocGetRootElement")
        dump = try function("xmlDocDumpMemoryEnc")
        freeDocument = try function("xmlFreeDoc")
        newContext = try function("xmlXPathNewContext")
        freeContext = try function("xmlXPathFreeContext")
        evaluate = try function("xmlXPathNodeEval")
        freeResult = try function("xmlXPathFreeObject")
        content = try function("xmlNodeGetContent")
        setAttribute = try function("xmlSetProp")
        addText = try function("xmlNodeAddContent")
        unlink = try function("xmlUnlinkNode")
        freeNode = try function("xmlFreeNode")
        let initialize: @convention(c) () -> Void = try function("xmlInitParser")
        initialize()
    }

    /// Returns the nodes of an `xmlXPathObject`. Its second word points to an `xmlNodeSet`: a count, then an array in the second word.
    static func nodes(of result: UnsafeRawPointer) -> [OpaquePointer] {
        let word = MemoryLayout<UnsafeRawPointer>.size
        guard let set = result.load(fromByteOffset: word, as: UnsafeRawPointer?.self) else { return [] }
        let nodes = set.load(fromByteOffset: word, as: UnsafePointer<OpaquePointer>?.self)
        return Array(UnsafeBufferPointer(start: nodes, count: Int(set.load(as: Int32.self))))
    }

    /// Converts a text that the library has allocated, and frees it.
    static func string(_ text: OwnedText?) -> String? {
        defer { free(text) }
        return text.map { String(cString: $0) }
    }
}
