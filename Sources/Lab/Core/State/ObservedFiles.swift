/// The project's files that were used while a host step ran. Paths inside the lab file's directory are relative to it.
struct ObservedFiles: Codable, Sendable, Equatable {
    /// The files that were read before any write, and the symbolic links that lead to a used path.
    var inputs: Set<String> = []
    /// The directories that were listed.
    var directories: Set<String> = []
    /// The files that were written before any read, and the directories that were created.
    var outputs: Set<String> = []
    /// The outputs of later steps. Unless they are inputs here, their changes do not concern this step.
    var laterOutputs: Set<String> = []
}
