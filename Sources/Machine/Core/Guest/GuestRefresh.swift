import Foundation
import MachineModel
import Processes

/// Gives a guest whose memory was restored new random numbers and the time. Otherwise its clock would continue where it stood, and two
/// futures of one checkpoint would have the same keys and tokens.
struct GuestRefresh: Sendable {
    let shell: AgentShell
    let timeout: Duration

    /// Starts the program that does this before the memory is saved. Starting it afterwards takes an emulated machine a second.
    func prepare() async throws {
        let command = Self.command(pipe: Self.pipe)
        _ = try await shell.run(command.executable, command.arguments, input: "", timeout: timeout)
    }

    func callAsFunction() async throws {
        let input = Self.input(at: Date())
        if try await handOver(input) { return }
        let command = Self.command()
        let result = try await shell.run(command.executable, command.arguments, input: input, timeout: timeout)
        guard result.succeeded else {
            throw MachineError.failed(
                "cannot give \"\(shell.domain.name)\" new random numbers and the time: \(result.errorText)")
        }
    }

    /// - Returns: false if no program has been started in advance, or if it has ended.
    private func handOver(_ input: String) async throws -> Bool {
        guard try await shell.write(input, toPipe: Self.pipe) else { return false }
        for _ in 0..<100 {
            // The program removes the pipe when it has finished.
            guard try await shell.write("", toPipe: Self.pipe) else { return true }
            try await Task.sleep(for: .milliseconds(50))
        }
        return false
    }
}

extension GuestRefresh {
    private static let pipe = "/run/swarmlab/refresh"

    /// Reads a line from its standard input, or from a pipe that it creates and then waits for in the background.
    ///
    /// The kernel uses the seed at once (random(4), `RNDRESEEDCRNG`). The module POSIX would take ten times as long to load as Perl.
    private static let script = """
        my ($device, $pipe) = @ARGV;
        my ($clock_settime, $mknodat) = -e '/lib/ld-linux-aarch64.so.1' ? (112, 33) : (227, 259);
        my $in = \\*STDIN;
        if ($pipe) {
            if (open my $former, '+<', $pipe) { syswrite $former, "\\n" }  # ends a program that still waits there
            unlink $pipe;
            syscall($mknodat, -100, $pipe, 010600, 0) == 0 or die "$pipe: $!\\n";
            open my $waiting, '+<', $pipe or die "$pipe: $!\\n";
            defined(my $child = fork) or die "fork: $!\\n";
            exit if $child;
            close STDIN; close STDOUT; close STDERR;
            $in = $waiting;
        }
        my ($seed, $seconds, $nanoseconds) = split /[ .\\n]/, <$in>;
        open my $random, '+<:raw', $device or die "$device: $!\\n";
        syswrite $random, pack 'H*', $seed or die "$device: $!\\n";
        ioctl $random, 0x5207, 0 or die "reseed: $!\\n";
        syscall($clock_settime, 0, pack 'qq', $seconds, $nanoseconds) == 0 or die "set the clock: $!\\n";
        unlink $pipe if $pipe;
        """

    static func command(device: String = "/dev/urandom", pipe: String? = nil) -> Command {
        Command("/usr/bin/perl", ["-e", script, device] + (pipe.map { [$0] } ?? []))
    }

    static func input(at time: Date) -> String {
        var random = SystemRandomNumberGenerator()
        return "\(RandomSeed.make(using: &random)) \(String(format: "%.9f", time.timeIntervalSince1970))\n"
    }
}
