extension Equatable {
    /// Compares values whose types are known only at run time.
    func equals(_ other: any Equatable) -> Bool { self == other as? Self }
}
