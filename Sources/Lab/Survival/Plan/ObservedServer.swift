/// The program that listens in a running task.
struct ObservedServer: Sendable, Equatable {
    /// Nil for any other program.
    var database: Database?
    /// The folder with a database's data; nil if the server does not show it.
    var folder: String?
    /// True if that folder outlives the task; nil without a folder.
    var isInNamedMount: Bool?
}
