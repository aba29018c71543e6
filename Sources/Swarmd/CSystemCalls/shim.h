// Permission to open files, which the Glibc module leaves out.
#include <sys/fanotify.h>
// Descriptors for processes, which the Glibc module leaves out.
int pidfd_open(int process, unsigned int flags);
