/// A step of `setup`, which belongs to bringing a lab up. Its result may come from the cache.
public struct SetupStep: Sendable, Equatable {
    /// The steps that write its `files`.
    public var preparation: [Step]
    public var step: Step
    /// The files and folders that a command on the host reads; nil if the lab file does not say.
    public var sources: [String]?
    /// The keys and values of the step, without comments and layout.
    public var definition: String

    /// All steps, in the order in which they run.
    public var parts: [Step] { preparation + [step] }
}
