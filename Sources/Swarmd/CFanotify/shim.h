// Permission to open files, which the Glibc module leaves out.
#include <sys/fanotify.h>
