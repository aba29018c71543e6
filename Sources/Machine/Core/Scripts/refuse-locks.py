"""refuse-locks PROGRAM [ARG...]: starts a FUSE file system that knows no locks, so that each request for one fails with ENOSYS.

Otherwise the kernel grants such locks by itself, and they hold in this machine alone. Neither sshfs nor FUSE has an option against that.
So this program traces the file system until it answers the kernel's first request, and adds the flags that ask for all lock requests.
"""

import ctypes
import os
import platform
import signal
import struct
import sys

PTRACE_SYSCALL, PTRACE_SEIZE, PTRACE_INTERRUPT, PTRACE_GET_SYSCALL_INFO = 24, 0x4206, 0x4207, 0x420E
#: Marks the stops at system calls, and follows fork, vfork and clone.
OPTIONS = 1 | 2 | 4 | 8
WAIT_FOR_THREADS = 0x40000000
SYSCALL_STOP, SYSCALL_ENTRY = signal.SIGTRAP | 0x80, 1
WRITEV = {"x86_64": 20, "aarch64": 66}[platform.machine()]
FUSE_MAJOR, FUSE_HEADER_SIZE, FUSE_POSIX_LOCKS, FUSE_FLOCK_LOCKS = 7, 16, 1 << 1, 1 << 10

ptrace = ctypes.CDLL(None, use_errno=True).ptrace
ptrace.argtypes = [ctypes.c_long, ctypes.c_long, ctypes.c_void_p, ctypes.c_void_p]


def start(command: "list[str]") -> int:
    """Returns the ID of a process that runs the command, and is traced from its beginning."""
    reader, writer = os.pipe()
    child = os.fork()
    if child == 0:
        os.read(reader, 1)
        os.execvp(command[0], command)
    if ptrace(PTRACE_SEIZE, child, None, OPTIONS) or ptrace(PTRACE_INTERRUPT, child, None, None):
        os.kill(child, signal.SIGKILL)
        sys.exit(f"cannot refuse locks, because ptrace fails ({os.strerror(ctypes.get_errno())}): share the folder with :local-locks")
    os.write(writer, b"x")
    return child


def add_flags(thread: int) -> bool:
    """Changes `struct fuse_init_out` if a stopped thread is about to write it, and returns true then."""
    call = ctypes.create_string_buffer(88)
    if ptrace(PTRACE_GET_SYSCALL_INFO, thread, len(call), call) < 0:
        sys.exit("cannot refuse locks before Linux 5.3: share the folder with :local-locks")
    stage, number, _, vectors, count = struct.unpack_from("B23x4Q", call)
    if (stage, number, count) != (SYSCALL_ENTRY, WRITEV, 2):
        return False
    with open(f"/proc/{thread}/mem", "r+b", buffering=0) as memory:
        _, header_size, body, _ = struct.unpack("4Q", os.pread(memory.fileno(), 32, vectors))
        if header_size != FUSE_HEADER_SIZE:
            return False
        major, _, _, flags = struct.unpack("4I", os.pread(memory.fileno(), 16, body))
        if major == FUSE_MAJOR:
            os.pwrite(memory.fileno(), struct.pack("I", flags | FUSE_POSIX_LOCKS | FUSE_FLOCK_LOCKS), body + 12)
    return bool(major == FUSE_MAJOR)


def main() -> None:
    """Follows the command until it has left a daemon behind, and that has answered. The end of this process releases the daemon."""
    child = start(sys.argv[1:])
    has_ended, has_flags = False, False
    while not (has_ended and has_flags):
        thread, status = os.waitpid(-1, WAIT_FOR_THREADS)
        if os.WIFSTOPPED(status):
            stop, is_event = os.WSTOPSIG(status), status >> 16 != 0
            has_flags = has_flags or (stop == SYSCALL_STOP and add_flags(thread))
            ptrace(PTRACE_SYSCALL, thread, None, 0 if is_event or stop == SYSCALL_STOP else stop)
        elif thread == child:
            if status != 0:
                sys.exit(1)
            has_ended = True


main()
