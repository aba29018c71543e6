import GoTemplate

/// Errors of machine operations, in docker-machine's words where scripts may match on them.
public enum MachineError: Error, CustomStringConvertible, Sendable, Equatable {
    case invalidName(String)
    case doesNotExist(String)
    case alreadyExists(String)
    /// `config.json` cannot be read. The text is the reason.
    case unreadable(String)
    /// libvirt has answered that it has no domain for the machine. Its disk may still exist.
    case domainMissing(machine: String, domain: String)
    case hostNotRunning
    case alreadyRunning(String)
    case alreadyStopped(String)
    case driverNotFound(String)
    /// A check before `create` failed. Nothing was created.
    case preCreateCheck(String)
    case creating(String)
    /// No connection to libvirt: the cause, and the command that fixes it.
    case libvirtUnavailable(String, remedy: String)
    /// A timeout. The text names the operation and the next step.
    case timedOut(String)
    /// Any other failure. The text is the complete message.
    case failed(String)

    public var description: String {
        switch self {
        case .invalidName(let name): "Error creating machine: \(MachineName.problem(with: name) ?? "")"
        case .doesNotExist(let name):
            """
            Docker machine \(goQuote(name)) does not exist. Use "\(Program.name) ls" to list machines. \
            Use "\(Program.name) create" to add a new one.
            """
        case .alreadyExists(let name): "Docker machine \"\(name)\" already exists"
        case .unreadable(let reason): reason
        case .domainMissing(let name, let domain):
            "the libvirt domain \"\(domain)\" is missing: \"\(Program.name) start \(name)\" recreates it from its disk, "
                + "\"\(Program.name) rm \(name)\" removes the machine"
        case .hostNotRunning: "Host is not running"
        case .alreadyRunning(let name): "Machine \"\(name)\" is already running."
        case .alreadyStopped(let name): "Machine \"\(name)\" is already stopped."
        case .driverNotFound(let name):
            """
            Driver \(goQuote(name)) not found. Do you have the plugin binary \(goQuote("docker-machine-driver-\(name)")) \
            accessible in your PATH?
            """
        case .preCreateCheck(let reason): "Error with pre-create check: \(goQuote(reason))"
        case .creating(let reason): "Error creating machine: \(reason)"
        case .libvirtUnavailable(let text, let remedy): "\(text). To fix it: \(remedy)"
        case .timedOut(let text), .failed(let text): text
        }
    }
}
