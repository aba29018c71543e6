// Permission to open files, which the Glibc module leaves out.
#include <sys/fanotify.h>
// Descriptors for processes, which the Glibc module leaves out.
int pidfd_open(int process, unsigned int flags);
// Files in memory, which <sys/mman.h> declares only for _GNU_SOURCE.
#include <linux/memfd.h>
int memfd_create(const char *name, unsigned int flags);
// Space behind the end of a file, which <fcntl.h> declares only for _GNU_SOURCE.
#include <linux/falloc.h>
int fallocate(int file, int mode, long offset, long length);
