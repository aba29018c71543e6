// With LD_PRELOAD, makes Swarmlab take the path of an ordinary user, who runs the host's scripts in a container.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

__attribute__((constructor)) static void begin(void) { unsetenv("LD_PRELOAD"); }

// Libraries get the truth: libvirt refuses to run if the real and the effective user differ.
uid_t geteuid(void) {
    Dl_info caller;
    dladdr(__builtin_return_address(0), &caller);
    return strstr(caller.dli_fname, ".so") ? getuid() : 1000;
}
