/// The labs that a new roster starts and removes.
public struct RosterChange: Sendable, Equatable {
    /// In order of their numbers.
    public var added: [ClassRoster.Student] = []
    /// The instances to take down, in alphabetical order.
    public var removed: [String] = []
    /// Students who keep their labs, but have another name or key.
    public var renamed: [ClassRoster.Student] = []

    /// - Parameters:
    ///   - old: the roster in force; nil after a start.
    ///   - new: nil removes everything.
    ///   - existing: the instances that this class has created, also before a restart.
    public init(from old: ClassRoster?, to new: ClassRoster?, existing: Set<String>) {
        // Another lab needs other machines.
        let isSame = old.map { $0.lab == new?.lab && $0.exam == new?.exam && $0.isLight == new?.isLight } ?? true
        let before = Dictionary((old?.students ?? []).map { (old?.instance(of: $0) ?? "", $0) }) { first, _ in first }
        var wanted: Set<String> = []
        for student in new?.students.sorted(by: { $0.number < $1.number }) ?? [] {
            // A number that appears twice is one lab.
            guard let instance = new?.instance(of: student), wanted.insert(instance).inserted else { continue }
            if let known = before[instance], isSame {
                if known.name != student.name || known.key != student.key { renamed.append(student) }
            } else {
                added.append(student)
            }
        }
        removed = existing.union(before.keys).filter { !wanted.contains($0) || !isSame }.sorted()
    }
}
