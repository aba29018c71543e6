// With LD_PRELOAD, raises SIGPIPE when the program connects to libvirt, as a write does if libvirtd has just closed the socket.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>

__attribute__((constructor)) static void begin(void) { unsetenv("LD_PRELOAD"); }

void *dlsym(void *restrict library, const char *restrict name) {
    void *(*original)(void *, const char *) = dlvsym(RTLD_NEXT, "dlsym", "GLIBC_2.34");
    if (strstr(name, "virConnectOpen")) raise(SIGPIPE);
    return original(library, name);
}
