import Checkout
import Foundation
import Testing

@testable import MachineCore
@testable import MachineModel

/// Recorded `config.json` files of machines with swarmd, from released states of main.
@Suite struct FormerConfigurationTests {
    private static let releases = ["d5fae4e", "03b500b", "483fc378"]

    private func file(_ release: String) -> URL {
        Checkout.file("Tests/Unit/Machine/Core/Recorded/\(release).config.json")
    }

    @Test(arguments: releases) func `a machine of a former release keeps its swarmd`(_ release: String) throws {
        let configuration = try HostConfiguration(contentsOf: file(release))
        #expect(configuration.driver.orchestrator == .swarmd)
        #expect(configuration.driver.swarmdDigest?.wholeMatch(of: /[0-9a-f]{12}/) != nil)
    }

    @Test(arguments: releases) func `a machine of a former release finds the registry at its former port`(_ release: String)
        throws
    {
        #expect(try HostConfiguration(contentsOf: file(release)).driver.registryPort == 5000)
    }

    /// The former release may use the machine again.
    @Test(arguments: releases) func `a saved configuration has all values that the former release wrote`(_ release: String) throws
    {
        let former = try values(Data(contentsOf: file(release)))
        let written = try values(HostConfiguration(contentsOf: file(release)).json())
        #expect(!former.isEmpty)
        for (key, value) in former { #expect(written[key.replacing("Injected", with: "SwarmdDigest")] == value, "\(key)") }
    }

    /// Otherwise, the template would seem to be incomplete, although machines are based on it.
    @Test func `a template of a former release opens`() throws {
        let template = try JSONDecoder().decode(
            MachineTemplate.self,
            from: Data(
                """
                {"digest":"79615961570f","image":"66623f7b42bb","memoryMiB":768,"cpus":1,"sharesMemory":true,\
                "swarmd":"027f9e992358","created":788200000.5,"stateDigest":"ab12","diskModified":"1798000000.1",\
                "memoryModified":"1798000000.2","stateModified":"1798000000.3"}
                """.utf8))
        #expect(template.digest == "79615961570f" && template.swarmdDigest == "027f9e992358")
        #expect(template.daemonFile == nil, "its forks reload their configuration")
    }

    /// Returns all values as text, by their path.
    private func values(_ json: Data) throws -> [String: String] {
        func flatten(_ value: Any, _ path: String) -> [String: String] {
            guard let object = value as? [String: Any] else { return [path: "\(value)"] }
            return object.reduce(into: [:]) { result, member in
                result.merge(flatten(member.value, path.isEmpty ? member.key : "\(path).\(member.key)")) { $1 }
            }
        }
        return flatten(try JSONSerialization.jsonObject(with: json), "")
    }
}
