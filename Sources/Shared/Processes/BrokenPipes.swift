import Glibc

public enum BrokenPipes {
    /// Makes a write to a closed pipe or socket fail with `EPIPE` instead of killing the process. Call it first in `main`: libvirt's
    /// client does not suppress the signal, and its daemon can close the socket at any time.
    public static func turnIntoErrors() {
        // Unlike an ignored signal, a handler is not inherited by child processes.
        signal(SIGPIPE) { _ in }
    }
}
