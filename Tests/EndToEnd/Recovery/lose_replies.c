// With LD_PRELOAD, lets every call that changes something in libvirt take effect, and then reports a lost connection. The retry passes.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <libvirt/virterror.h>
#include <stdlib.h>
#include <string.h>

// All of these take at most six integers or pointers.
typedef long Call(long, long, long, long, long, long);

static const char *const handles[] = {"CreateXML", "DefineXML", NULL};
static const char *const numbers[] = {"Create",      "Destroy",      "Undefine", "Delete",      "Update",       "Resume", "Suspend",
                                      "Shutdown",    "RestoreFlags", "Attach",   "Detach",      "BlockCommit",  "Build",  "StreamFinish",
                                      "SetAutostart", "SetBlockIoTune", "Resize", NULL};
static virError lost = {.code = VIR_ERR_SYSTEM_ERROR, .domain = VIR_FROM_RPC, .message = "the reply was lost"};

static __thread Call *pending;
static __thread long failure;
static __thread int has_error;
// The functions whose last reply was lost.
static __thread Call *retried[64];

__attribute__((constructor)) static void begin(void) { unsetenv("LD_PRELOAD"); }

static int has_any(const char *name, const char *const *parts) {
    for (; *parts; parts++)
        if (strstr(name, *parts)) return 1;
    return 0;
}

static long lose_reply(long a, long b, long c, long d, long e, long f) {
    Call **slot = retried;
    while (*slot && *slot != pending) slot++;
    Call **last = slot;
    while (last[0] && last[1]) last++;
    int is_retry = *slot != NULL;
    *slot = is_retry ? *last : pending;
    if (is_retry) *last = NULL;
    long result = pending(a, b, c, d, e, f);
    has_error = !is_retry;
    return is_retry ? result : failure;
}

static virErrorPtr last_error(void) {
    has_error = 0;
    return &lost;
}

void *dlsym(void *restrict library, const char *restrict name) {
    void *(*original)(void *, const char *) = dlvsym(RTLD_NEXT, "dlsym", "GLIBC_2.34");
    if (has_error && strcmp(name, "virGetLastError") == 0) return last_error;
    int is_change = has_any(name, handles) || has_any(name, numbers) || strcmp(name, "virDomainManagedSave") == 0;
    // A download that has delivered its bytes cannot be repeated, and its end changes nothing.
    static __thread int is_download;
    if (strstr(name, "virStorageVol") && strstr(name, "load")) is_download = strstr(name, "Download") != NULL;
    if (strncmp(name, "vir", 3) != 0 || !is_change || (is_download && strstr(name, "StreamFinish"))) return original(library, name);
    pending = original(library, name);
    failure = has_any(name, handles) ? 0 : -1;
    return lose_reply;
}
