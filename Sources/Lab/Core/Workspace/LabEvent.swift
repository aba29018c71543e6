import LabFile

/// Progress of a lab command.
public enum LabEvent: Sendable, Equatable {
    /// A message about the whole lab.
    case note(String)
    /// A machine's current operation.
    case machine(String, String)
    /// A finished operation.
    case machineDone(String, String)
    case machineFailed(String, String)
    case stepStarted(number: Int, of: Int, name: String)
    /// An attempt has failed and will be repeated.
    case stepRetrying(number: Int, Mismatch)
    case stepFinished(StepResult, of: Int)
}

public typealias LabEvents = @Sendable (LabEvent) -> Void
