internal import CLibvirt
import Glibc

/// A failed libvirt call.
public struct LibvirtError: Error, CustomStringConvertible, Equatable, Sendable {
    public var code: Code
    /// libvirt's message, for example "Domain not found: no domain with matching name 'n1'".
    public var message: String
    /// The failed operation as it follows "cannot", for example "define domain n1".
    public var operation: String
    /// The `errno` of the failed system call, if ``code`` is ``Code/systemError``; 0 if unknown.
    public var systemError: Int32 = 0
    /// True if the connection to the daemon has failed, so that the error says nothing about the operation.
    public var isDaemonAway = false

    public var description: String {
        "cannot \(operation): \(message)"
    }
}

extension LibvirtError {
    /// The error of this thread's last libvirt call. Must be read before any other libvirt call, which would clear it.
    static func last(_ operation: String) -> LibvirtError {
        guard let error = virGetLastError() else {
            return LibvirtError(code: .unknown, message: "libvirt gave no reason", operation: operation)
        }
        let message = error.pointee.message.map { String(cString: $0) } ?? "libvirt gave no reason"
        let code = Code(rawValue: error.pointee.code)
        return LibvirtError(
            code: code, message: message, operation: operation,
            systemError: code == .systemError ? max(error.pointee.int1, 0) : 0,
            isDaemonAway: error.pointee.domain == VIR_FROM_RPC.rawValue
        )
    }

    /// An operating system error with this `errno`.
    static func system(_ number: Int32, _ operation: String) -> LibvirtError {
        LibvirtError(code: .systemError, message: String(cString: strerror(number)), operation: operation, systemError: number)
    }
}

/// Conditions that have no error code of their own. libvirt's messages do not help: they are in the language of the host.
extension LibvirtError {
    /// The user has no permission to use the daemon.
    public var isPermissionDenied: Bool {
        let codes: [Code] = [.authFailed, .authUnavailable, .authCancelled, .operationDenied, .accessDenied]
        return codes.contains(code) || systemError == EACCES
    }

    /// A storage pool may be busy, because a volume is being created in it. Only for errors of ``StoragePool/refresh()``, which has
    /// hardly any other internal error.
    public var isPoolBusy: Bool { code == .internalError }

    /// The guest agent cannot open a file, because it does not exist. The end of the message comes from the guest, which speaks English.
    public var isGuestFileMissing: Bool { message.contains("No such file") }
}

extension LibvirtError {
    /// A libvirt error number. Numbers without a constant here can still be compared and printed.
    public struct Code: RawRepresentable, Hashable, Sendable, ExpressibleByIntegerLiteral, CustomStringConvertible {
        /// The value of `virErrorNumber`.
        public var rawValue: Int32

        public init(rawValue: Int32) {
            self.rawValue = rawValue
        }

        public init(integerLiteral value: Int32) {
            self.rawValue = value
        }

        private init(_ number: virErrorNumber) {
            self.rawValue = Int32(bitPattern: number.rawValue)
        }

        public var description: String { "libvirt error \(rawValue)" }

        /// libvirt's library is not installed. This is not a number of libvirt.
        public static let libraryMissing: Code = -1
        /// libvirt failed without a reason.
        public static let unknown = Code(VIR_ERR_OK)
        /// Failures inside libvirt or QEMU, with QEMU's message. Also used for refusals of the guest agent.
        public static let internalError = Code(VIR_ERR_INTERNAL_ERROR)
        /// The driver does not support the operation.
        public static let noSupport = Code(VIR_ERR_NO_SUPPORT)
        public static let invalidArgument = Code(VIR_ERR_INVALID_ARG)
        /// The operation failed. Also used if a domain or network with another UUID has the name.
        public static let operationFailed = Code(VIR_ERR_OPERATION_FAILED)
        /// The connection is read-only, or a policy forbids the operation.
        public static let operationDenied = Code(VIR_ERR_OPERATION_DENIED)
        /// The XML lacks a detail or contradicts itself.
        public static let xmlDetail = Code(VIR_ERR_XML_DETAIL)
        /// A system call failed: the daemon's socket is missing, a file cannot be opened, the disk is full.
        public static let systemError = Code(VIR_ERR_SYSTEM_ERROR)
        /// Another request has kept the domain busy for too long.
        public static let operationTimeout = Code(VIR_ERR_OPERATION_TIMEOUT)
        public static let noDomain = Code(VIR_ERR_NO_DOMAIN)
        public static let noNetwork = Code(VIR_ERR_NO_NETWORK)
        public static let noStoragePool = Code(VIR_ERR_NO_STORAGE_POOL)
        public static let noStorageVolume = Code(VIR_ERR_NO_STORAGE_VOL)
        public static let storageVolumeExists = Code(VIR_ERR_STORAGE_VOL_EXIST)
        /// The object's state does not permit the operation, such as starting an active domain.
        public static let operationInvalid = Code(VIR_ERR_OPERATION_INVALID)
        /// The argument is valid, but the object lacks a requirement, such as a guest agent channel.
        public static let argumentUnsupported = Code(VIR_ERR_ARGUMENT_UNSUPPORTED)
        /// The guest agent is not connected or did not answer in time.
        public static let agentUnresponsive = Code(VIR_ERR_AGENT_UNRESPONSIVE)
        public static let accessDenied = Code(VIR_ERR_ACCESS_DENIED)
        /// The daemon rejected the client's credentials.
        public static let authFailed = Code(VIR_ERR_AUTH_FAILED)
        /// The client does not support the required authentication, for example polkit without an agent.
        public static let authUnavailable = Code(VIR_ERR_AUTH_UNAVAILABLE)
        public static let authCancelled = Code(VIR_ERR_AUTH_CANCELLED)
        /// Among other causes, the disk already has a block job.
        public static let operationUnsupported = Code(VIR_ERR_OPERATION_UNSUPPORTED)
        /// The disk already has a block job that copies it.
        public static let blockJobActive = Code(VIR_ERR_BLOCK_COPY_ACTIVE)
        public static let deviceMissing = Code(VIR_ERR_DEVICE_MISSING)
    }
}
