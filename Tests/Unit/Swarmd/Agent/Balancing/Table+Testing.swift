import NFTables

extension Table {
    /// Has `nft` check the table. In a user namespace this needs no privileges.
    func check() async throws {
        try await NFTCommand(FilterProgram(["unshare", "--map-root-user", "--net", "nft"])).check(script)
    }

    /// The rules of a chain.
    subscript(chain: String) -> [String]? { chains.first { "\($0.name)" == chain }?.rules.map(\.description) }

    func elements(_ set: String) -> [String]? { sets.first { "\($0.name)" == set }?.elements.map(\.description).sorted() }
}
