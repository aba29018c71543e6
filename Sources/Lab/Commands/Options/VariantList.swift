import ArgumentParser
import Foundation
import MachineModel

/// A version of Docker or a system. It may be a file.
protocol Variant {
    init(_ argument: String) throws(MachineError)
    var path: String? { get }
    func resolved(in folder: URL) -> Self
}

extension EngineSource: Variant {}
extension SystemSource: Variant {}

/// The value of an option for which `lab run` takes a list, and other commands one element.
struct VariantList<Element: Variant> {
    let option: String
    /// The elements' name, in the plural.
    let noun: String
    let text: String?

    private var words: [String] { text?.split(separator: ",", omittingEmptySubsequences: false).map(String.init) ?? [] }

    func all() throws -> [Element] {
        let here = URL(filePath: FileManager.default.currentDirectoryPath)
        do { return try words.map { try Element($0).resolved(in: here) } } catch { throw ValidationError("\(option): \(error)") }
    }

    func only() throws -> Element? {
        guard words.count <= 1 else { throw ValidationError("\(option): only lab run takes several \(noun)") }
        return try all().first
    }

    /// The files among the elements, which another computer needs, too.
    var files: [String?] { words.map { try? Element($0).path } }
}
