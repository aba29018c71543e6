/// Lets a caller delay or refuse each attempt of its requests to the store, including repetitions.
public enum StoreGate {
    public typealias Wait = @Sendable () async throws -> Void

    @TaskLocal public static var current: Wait?
}
