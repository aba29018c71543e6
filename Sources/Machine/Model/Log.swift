/// Receives one line of progress.
public typealias Log = @Sendable (String) -> Void
