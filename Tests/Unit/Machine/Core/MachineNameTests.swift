import Testing

@testable import MachineCore
@testable import MachineModel

@Suite struct MachineNameTests {
    @Test(arguments: ["a", "node-01", "Node.example", "9lives", "a.b-c"])
    func `valid hostnames are accepted`(_ name: String) { #expect(MachineName.isValid(name)) }

    @Test(arguments: [
        "", "-a", ".a", "a_b", "a b", "a/b", "../x", "a;rm -rf", "é", "a..b", "a.", "$(x)", "a\n",
        String(repeating: "x", count: 64),
    ])
    func `invalid hostnames are rejected`(_ name: String) { #expect(!MachineName.isValid(name)) }

    @Test func `new machines have names that Linux accepts as hostname`() {
        let long = String(repeating: "a", count: 60) + ".example"
        #expect(MachineName.problem(with: long) != nil && MachineName.problem(with: String(long.prefix(63))) == nil)
        // Former releases created such machines.
        #expect(MachineName.isValid(long))
    }
}
