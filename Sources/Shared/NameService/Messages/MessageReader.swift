import IPAddresses
import NIOCore

/// A malformed DNS message.
public enum MessageError: Error, Equatable, Sendable {
    case truncated
    /// A name that is too long, or has a compression pointer that does not point backwards.
    case badName
    /// Record data of the wrong length for its type.
    case badRecord
    /// An invalid or repeated OPT record.
    case badExtensions
}

/// Parses DNS messages. It always terminates and stays within the buffer, whatever the input.
struct MessageReader {
    let bytes: ByteBuffer
    private(set) var offset = 0
    /// Offset of the sender's EDNS payload size.
    private(set) var payloadOffset: Int?

    init(_ bytes: ByteBuffer) { self.bytes = bytes.slice() }

    struct Header {
        var id: UInt16
        var flags: Message.Flags
        var questions: UInt16
        var answers: UInt16
        var authorities: UInt16
        var additionals: UInt16
    }

    static let headerSize = 12

    mutating func header() throws(MessageError) -> Header {
        Header(
            id: try integer(), flags: Message.Flags(rawValue: try integer()), questions: try integer(), answers: try integer(),
            authorities: try integer(), additionals: try integer())
    }

    mutating func question() throws(MessageError) -> Question {
        Question(try name(), RecordType(rawValue: try integer()), RecordClass(rawValue: try integer()))
    }

    enum Entry {
        case record(Record)
        case extensions(Message.Extensions)
    }

    mutating func entry() throws(MessageError) -> Entry {
        let name = try name()
        let type = RecordType(rawValue: try integer())
        let classOffset = offset
        let recordClass: UInt16 = try integer()
        let time: UInt32 = try integer()
        let length = Int(try integer() as UInt16)
        let end = offset + length
        guard end <= bytes.readableBytes else { throw .truncated }
        if type == .opt {
            guard name == .root else { throw .badExtensions }
            offset = end
            payloadOffset = classOffset
            return .extensions(
                Message.Extensions(
                    payload: recordClass, upperCode: UInt8(time >> 24), version: UInt8(time >> 16 & 255),
                    flags: UInt16(truncatingIfNeeded: time)))
        }
        let data = try data(type, length)
        guard offset == end else { throw .badRecord }
        return .record(Record(name, data, timeToLive: time, recordClass: RecordClass(rawValue: recordClass)))
    }

    private mutating func data(_ type: RecordType, _ length: Int) throws(MessageError) -> RecordData {
        switch type {
        case .a:
            guard length == 4 else { throw .badRecord }
            return .a(IPv4Address(try integer()))
        case .ptr:
            return .ptr(try name())
        default:
            guard type != .aaaa || length == 16 else { throw .badRecord }
            guard let data = bytes.getBytes(at: offset, length: length) else { throw .truncated }
            offset += length
            return type == .aaaa ? .aaaa(data) : .other(type, data)
        }
    }

    /// Parses a name with compression pointers (RFC 1035, section 4.1.4).
    ///
    /// Each pointer must point before the part that contains it, so loops are impossible. The number of pointers is limited as
    /// well, to bound the time.
    private mutating func name() throws(MessageError) -> DomainName {
        var wire: [UInt8] = []
        var position = offset
        var part = offset
        var pointers = 0
        while true {
            guard let length = bytes.getInteger(at: position, as: UInt8.self) else { throw .truncated }
            switch length {
            case 0:
                if pointers == 0 { offset = position + 1 }
                wire.append(0)
                return DomainName(wire: wire)
            case 1...63:
                guard let label = bytes.viewBytes(at: position, length: Int(length) + 1) else { throw .truncated }
                // Leaves room for the final zero byte.
                guard wire.count + label.count < DomainName.limit else { throw .badName }
                wire.append(contentsOf: label)
                position += label.count
            case 0xC0...:
                guard let pointer = bytes.getInteger(at: position, as: UInt16.self) else { throw .truncated }
                if pointers == 0 { offset = position + 2 }
                pointers += 1
                position = Int(pointer & 0x3FFF)
                guard position < part, pointers < DomainName.limit / 2 else { throw .badName }
                part = position
            default:
                throw .badName
            }
        }
    }

    private mutating func integer<Integer: FixedWidthInteger>() throws(MessageError) -> Integer {
        guard let value = bytes.getInteger(at: offset, as: Integer.self) else { throw .truncated }
        offset += MemoryLayout<Integer>.size
        return value
    }
}

extension Message {
    /// Parses the buffer's readable bytes and ignores data after the message.
    public init(reading bytes: ByteBuffer) throws(MessageError) {
        var reader = MessageReader(bytes)
        self = try Self.read(&reader)
    }

    static func read(_ reader: inout MessageReader) throws(MessageError) -> Message {
        let header = try reader.header()
        var message = Message(id: header.id, flags: header.flags)
        for _ in 0..<header.questions { message.questions.append(try reader.question()) }
        for (count, part) in [
            (header.answers, \Message.answers), (header.authorities, \.authorities), (header.additionals, \.additionals),
        ] {
            for _ in 0..<count {
                switch try reader.entry() {
                case .record(let record): message[keyPath: part].append(record)
                case .extensions(let extensions):
                    guard message.extensions == nil, part == \.additionals else { throw .badExtensions }
                    message.extensions = extensions
                }
            }
        }
        return message
    }
}
