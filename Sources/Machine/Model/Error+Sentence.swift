import Foundation

extension DefaultStringInterpolation {
    /// Shows Foundation's errors about files as sentences, instead of their domains and codes. This applies to every `"\(error)"`.
    public mutating func appendInterpolation(_ error: any Error) {
        appendLiteral((error as? CocoaError)?.sentence ?? String(describing: error))
    }
}

extension CocoaError {
    /// True if the disk is full, or the user's quota.
    package var isOutOfSpace: Bool { code == .fileWriteOutOfSpace || systemError == EDQUOT }

    private var systemError: Int32? {
        (underlying as? POSIXError)?.code.rawValue
            ?? (underlying as? NSError).flatMap { $0.domain == NSPOSIXErrorDomain ? Int32($0.code) : nil }
    }

    fileprivate var sentence: String {
        let reason =
            isOutOfSpace ? "the disk is full; free some space, and try again" : systemError.map { String(cString: strerror($0)) }
        guard let path = filePath ?? url?.path else { return reason ?? localizedDescription }
        let writeCodes = Code.fileWriteUnknown.rawValue...Code.fileWriteVolumeReadOnly.rawValue
        return "cannot \(writeCodes.contains(code.rawValue) ? "write" : "use") \(path): \(reason ?? localizedDescription)"
    }
}
