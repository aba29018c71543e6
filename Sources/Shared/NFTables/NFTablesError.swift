/// A failed change of firewall rules. No part of the script was applied.
public struct NFTablesError: Error, Equatable, CustomStringConvertible {
    /// The command line, such as `nft -f -`.
    public var command: String
    /// The program's error message, or the reason why it did not run.
    public var message: String

    public var description: String { "\(command): \(message)" }
}
