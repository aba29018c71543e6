// With LD_PRELOAD in libvirtd, pauses its threads at the places where a busy host can lose one of two races. RACE chooses the place:
//
//   stream  after the reply to a finished stream is queued
//   lose    in every other virLXCMonitorNew, before it has its event handlers: libvirtd loses the container's controller
//   kill    the same, and the report of the closed connection is late: libvirtd kills the container
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

typedef void CloseCallback(void *client, int reason, void *opaque);

static CloseCallback *monitor_closed;

static int race_is(const char *name) { return strcmp(getenv("RACE") ?: "", name) == 0; }

int virNetServerProgramSendStreamData(void *program, void *client, void *message, int procedure, unsigned serial, const char *data,
                                      size_t length) {
    __typeof__(&virNetServerProgramSendStreamData) original = dlsym(RTLD_NEXT, __func__);
    int status = original(program, client, message, procedure, serial, data, length);
    if (race_is("stream") && data == NULL) usleep(300 * 1000);
    return status;
}

static void report_late(void *client, int reason, void *opaque) {
    usleep(400 * 1000);
    monitor_closed(client, reason, opaque);
}

void virNetClientSetCloseCallback(void *client, CloseCallback *callback, void *opaque, void *release) {
    static atomic_int monitors;
    __typeof__(&virNetClientSetCloseCallback) original = dlsym(RTLD_NEXT, __func__);
    Dl_info library;
    int is_monitor = callback && dladdr(callback, &library) && strstr(library.dli_fname, "driver_lxc");
    if (!is_monitor || race_is("stream") || monitors++ % 2 == 1) return original(client, callback, opaque, release);
    monitor_closed = callback;
    original(client, race_is("kill") ? report_late : callback, opaque, release);
    usleep(200 * 1000);
}
