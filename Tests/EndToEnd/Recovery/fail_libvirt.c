// With LD_PRELOAD, makes call number FAILING_CALL of libvirt fail. Swarmlab finds each function with dlsym when it calls it.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>

static const char *const handles[] = {"LookupBy", "XMLDesc", "DefineXML", "CreateXML", NULL};
static const char *const numbers[] = {"GetState", "IsActive", "ListAll", "HasManaged", "CreateWithFlags", "Destroy", "Undefine", "Refresh",
                                      "Delete",   "Update",   "Suspend", "Resume",     NULL};
static atomic_int remaining;

__attribute__((constructor)) static void begin(void) {
    remaining = atoi(getenv("FAILING_CALL"));
    unsetenv("LD_PRELOAD");
}

static void *no_handle(void) { return NULL; }
static int no_number(void) { return -1; }

static int has_any(const char *name, const char *const *parts) {
    for (; *parts; parts++)
        if (strstr(name, *parts)) return 1;
    return 0;
}

void *dlsym(void *restrict library, const char *restrict name) {
    void *(*original)(void *, const char *) = dlvsym(RTLD_NEXT, "dlsym", "GLIBC_2.34");
    int is_handle = has_any(name, handles);
    if (strncmp(name, "vir", 3) != 0 || !(is_handle || has_any(name, numbers)) || --remaining != 0) return original(library, name);
    ((void (*)(void))original(library, "virResetLastError"))();
    return is_handle ? (void *)no_handle : (void *)no_number;
}
