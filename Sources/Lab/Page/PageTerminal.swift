import Foundation
import LabCore
import LabFile
import MachineHost
import NIOCore
import NIOPosix
import Processes

/// A shell that outlives the browsers that show it.
actor PageTerminal {
    nonisolated let name: String
    private var command: Processes.Command
    private let connect: (@Sendable () async throws -> Processes.Command)?
    private var size = (columns: 80, rows: 24)
    private var language = "en"
    private var terminal: PseudoTerminal?
    private var input: NIOAsyncChannelOutboundWriter<ByteBuffer>?
    /// The last output, for browsers that open the terminal later.
    private var history: [UInt8] = []
    private var viewers: [UUID: Viewer] = [:]
    private var program: Task<Void, Never>?
    private var starts = 0
    /// True if the program has ended and Enter starts it again.
    private var isOver = false
    /// False while there is nothing to connect to.
    private var isAvailable = false

    private struct Viewer {
        var output: AsyncStream<ByteBuffer>.Continuation
        /// The number of bytes that the browser has not shown yet.
        var pending = 0
        /// True if output was left out.
        var hasGap = false
    }

    private static let maxHistorySize = 256 << 10
    /// Beyond this, xterm.js becomes slow, and finally discards output.
    private static let maxPending = 500_000
    /// A browser in the background stops showing output. Programs do not wait longer than this for it.
    private static let maxWait = Duration.seconds(5)

    init(_ shell: PageShell) {
        name = shell.name
        command = shell.command
        connect = shell.connect
    }

    init(_ name: String, _ command: Processes.Command) { self.init(PageShell(name, command)) }

    deinit { program?.cancel() }

    func use(language: String) { self.language = language }

    // MARK: The program

    /// Runs the program, or lets the first viewer start it.
    func begin() async {
        isAvailable = true
        if connect == nil || !viewers.isEmpty { await restart() }
    }

    /// Starts the program again if a viewer has started it.
    func reconnect() async { if connect == nil || program != nil { await restart() } }

    /// Starts the program again if it has ended, and a viewer waits for it.
    func revive() async { if isOver, isAvailable, !viewers.isEmpty { await restart() } }

    /// Runs the program, which is ended first if it runs already.
    ///
    /// - Parameter arguments: new arguments of the program.
    func restart(with arguments: [String]? = nil) async {
        if let arguments { command.arguments = arguments }
        guard await endProgram() else { return }
        isOver = false
        program = Task { [weak self] in
            // Failures appear where the user looks.
            do { try await self?.runProgram() } catch is CancellationError {} catch {
                await self?.deliver(ByteBuffer(string: "\r\n\(error)\r\n"))
            }
            if !Task.isCancelled { await self?.offerRestart() }
        }
    }

    private func offerRestart() async {
        guard connect != nil else { return }
        isOver = true
        await deliver(ByteBuffer(string: "\r\n\(LessonMessage.disconnected[language])\r\n"))
    }

    func end() async {
        isAvailable = false
        if await endProgram() { program = nil }
    }

    /// - Returns: false if a later call decides about the next program.
    private func endProgram() async -> Bool {
        starts += 1
        let number = starts
        program?.cancel()
        await program?.value
        return number == starts
    }

    private func runProgram() async throws {
        if let connect { command = try await connect() }
        let terminal = try PseudoTerminal()
        terminal.resize(columns: size.columns, rows: size.rows)
        self.terminal = terminal
        let channel = try await NIOPipeBootstrap(group: .singletonMultiThreadedEventLoopGroup)
            .takingOwnershipOfDescriptor(inputOutput: dup(terminal.descriptor)) { channel in
                channel.eventLoop.makeCompletedFuture {
                    try NIOAsyncChannel<ByteBuffer, ByteBuffer>(wrappingChannelSynchronously: channel)
                }
            }
        defer { (input, self.terminal) = (nil, nil) }
        try await channel.executeThenClose { inbound, outbound in
            input = outbound
            try await withThrowingTaskGroup(of: Void.self) { group in
                group.addTask { [command] in _ = try await terminal.run(command) }
                group.addTask { for try await bytes in inbound { await self.deliver(bytes) } }
                try await group.next()
                group.cancelAll()
            }
        }
    }

    func type(_ text: String) async {
        if isOver, text.contains("\r"), isAvailable { return await restart() }
        try? await input?.write(ByteBuffer(string: text))
    }

    /// - Returns: the size within the limits.
    @discardableResult
    func resize(columns: Int, rows: Int) -> (columns: Int, rows: Int) {
        size = (max(20, min(columns, 500)), max(5, min(rows, 300)))
        terminal?.resize(columns: size.columns, rows: size.rows)
        return size
    }

    // MARK: Viewers

    /// Returns the last output and everything that follows. The viewer ends when the stream does.
    func view(_ id: UUID) -> AsyncStream<ByteBuffer> {
        let (stream, output) = AsyncStream<ByteBuffer>.makeStream()
        viewers[id] = Viewer(output: output)
        output.onTermination = { [weak self] _ in Task { await self?.leave(id) } }
        show(ByteBuffer(bytes: history), to: id)
        if connect != nil, program == nil, isAvailable { Task { await restart() } }
        return stream
    }

    private func leave(_ id: UUID) { viewers[id] = nil }

    /// Notes that a browser has shown output.
    func acknowledge(_ bytes: Int, by id: UUID) {
        guard let viewer = viewers[id] else { return }
        viewers[id]?.pending = max(0, viewer.pending - max(0, bytes))
        guard viewer.hasGap, viewer.pending - bytes < Self.maxPending / 4 else { return }
        viewers[id]?.hasGap = false
        // Resets the terminal, which may be in the middle of a sequence.
        show(ByteBuffer(bytes: Array("\u{1B}c".utf8) + history), to: id)
    }

    private func show(_ bytes: ByteBuffer, to id: UUID) {
        guard bytes.readableBytes > 0 else { return }
        viewers[id]?.pending += bytes.readableBytes
        viewers[id]?.output.yield(bytes)
    }

    private func deliver(_ bytes: ByteBuffer) async {
        var polling = Polling(within: Self.maxWait, every: .milliseconds(5))
        while !viewers.isEmpty, viewers.values.allSatisfy({ $0.pending > Self.maxPending && !$0.hasGap }) {
            guard (try? await polling.next()) == true else { break }
        }
        history += bytes.readableBytesView
        if history.count > 2 * Self.maxHistorySize { trimHistory() }
        for (id, viewer) in viewers {
            if viewer.hasGap || viewer.pending > Self.maxPending { viewers[id]?.hasGap = true } else { show(bytes, to: id) }
        }
    }

    /// Keeps whole lines.
    private func trimHistory() {
        let rest = history.suffix(Self.maxHistorySize)
        history = Array(rest.firstIndex(of: UInt8(ascii: "\n")).map { rest[($0 + 1)...] } ?? rest)
    }
}
