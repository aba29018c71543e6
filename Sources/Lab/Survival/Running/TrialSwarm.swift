import LabCompose
import LabCore

/// A stack as it runs on a swarm.
struct Deployment: Sendable {
    let lab: Workspace
    let status: StackStatus
    /// The stack with the changes of the trial, and with the constraints of its layout.
    let stack: Stack
    /// The former release, in the same form. It is the one that runs, if the trial changes the release.
    let former: Stack?

    /// The same without reports of progress.
    var quiet: Deployment { Deployment(lab: lab.quiet, status: status, stack: stack, former: former) }
}

/// A swarm on which trials run.
protocol TrialSwarm: Sendable {
    /// Deploys the stack on healthy nodes without containers and volumes.
    ///
    /// - Parameters:
    ///   - round: the one that follows; nil for the first deployment, which reports its progress and has to prove that it runs steadily.
    ///   - changes: settings on top of the stack's own.
    /// - Throws: an error if the stack does not start for a round.
    func deploy(for round: Round?, with changes: StackOverride) async throws -> Deployment

    /// Brings all nodes back, and returns the last deployment for a further round.
    ///
    /// - Parameter changes: those of that deployment.
    /// - Throws: an error if its services do not run.
    func resume(for round: Round, with changes: StackOverride) async throws -> Deployment

    /// Lets the next trial begin on new machines.
    func discard() async

    func removeMachines() async throws
}
