// Calls libvirt's library without linking it, so that programs also start on computers that have none. To use another function, add a line
// for it below, with its declaration in the headers; the compiler compares them.

#include <dlfcn.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

// Otherwise libvirt would find these functions in the program, and call them instead of its own.
#pragma GCC visibility push(hidden)
#include "CLibvirt.h"
#include "loader.h"

static void *library;
static char *failure;

static void load(void) {
    // It loads libvirt.so.0, too.
    library = dlopen("libvirt-qemu.so.0", RTLD_NOW);
    if (!library) failure = strdup(dlerror());
}

const char *libvirtLoadingError(void) {
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, load);
    return failure;
}

void *findLibraryFunction(const char *name) {
    void *function = libvirtLoadingError() ? NULL : dlsym(library, name);
    if (!function) {
        fprintf(stderr, "libvirt's library has no %s: install libvirt 8.2 or later\n", name);
        exit(1);
    }
    return function;
}

#define CALL(result, name, parameters, arguments) \
    result name parameters { return LOADED(name) arguments; }

CALL(virConnectPtr, virConnectOpen, (const char *name), (name))
CALL(virConnectPtr, virConnectOpenReadOnly, (const char *name), (name))
CALL(int, virConnectIsAlive, (virConnectPtr conn), (conn))
CALL(int, virConnectClose, (virConnectPtr conn), (conn))
CALL(int, virConnectGetVersion, (virConnectPtr conn, unsigned long *hvVer), (conn, hvVer))
CALL(int, virConnectGetLibVersion, (virConnectPtr conn, unsigned long *libVer), (conn, libVer))
CALL(char *, virConnectGetHostname, (virConnectPtr conn), (conn))
CALL(char *, virConnectGetURI, (virConnectPtr conn), (conn))
CALL(char *, virConnectGetCapabilities, (virConnectPtr conn), (conn))
CALL(char *, virConnectGetDomainCapabilities, (virConnectPtr conn, const char *emulatorbin, const char *arch, const char *machine,
     const char *virttype, unsigned int flags), (conn, emulatorbin, arch, machine, virttype, flags))
CALL(virConnectPtr, virDomainGetConnect, (virDomainPtr domain), (domain))
CALL(virDomainPtr, virDomainCreateXML, (virConnectPtr conn, const char *xmlDesc, unsigned int flags), (conn, xmlDesc, flags))
CALL(virDomainPtr, virDomainLookupByName, (virConnectPtr conn, const char *name), (conn, name))
CALL(virDomainPtr, virDomainLookupByUUIDString, (virConnectPtr conn, const char *uuid), (conn, uuid))
CALL(int, virDomainShutdownFlags, (virDomainPtr domain, unsigned int flags), (domain, flags))
CALL(int, virDomainDestroyFlags, (virDomainPtr domain, unsigned int flags), (domain, flags))
CALL(int, virDomainFree, (virDomainPtr domain), (domain))
CALL(int, virDomainSuspend, (virDomainPtr domain), (domain))
CALL(int, virDomainResume, (virDomainPtr domain), (domain))
CALL(int, virDomainSave, (virDomainPtr domain, const char *to), (domain, to))
CALL(int, virDomainRestoreFlags, (virConnectPtr conn, const char *from, const char *dxml, unsigned int flags),
     (conn, from, dxml, flags))
CALL(char *, virDomainSaveImageGetXMLDesc, (virConnectPtr conn, const char *file, unsigned int flags), (conn, file, flags))
CALL(int, virDomainManagedSave, (virDomainPtr dom, unsigned int flags), (dom, flags))
CALL(int, virDomainHasManagedSaveImage, (virDomainPtr dom, unsigned int flags), (dom, flags))
CALL(int, virDomainManagedSaveRemove, (virDomainPtr dom, unsigned int flags), (dom, flags))
CALL(int, virDomainGetState, (virDomainPtr domain, int *state, int *reason, unsigned int flags), (domain, state, reason, flags))
CALL(const char *, virDomainGetName, (virDomainPtr domain), (domain))
CALL(unsigned int, virDomainGetID, (virDomainPtr domain), (domain))
CALL(int, virDomainGetUUIDString, (virDomainPtr domain, char *buf), (domain, buf))
CALL(char *, virDomainGetXMLDesc, (virDomainPtr domain, unsigned int flags), (domain, flags))
CALL(int, virDomainBlockResize, (virDomainPtr dom, const char *disk, unsigned long long size, unsigned int flags),
     (dom, disk, size, flags))
CALL(int, virDomainBlockCommit, (virDomainPtr dom, const char *disk, const char *base, const char *top, unsigned long bandwidth,
     unsigned int flags), (dom, disk, base, top, bandwidth, flags))
CALL(int, virDomainSetBlockIoTune, (virDomainPtr dom, const char *disk, virTypedParameterPtr params, int nparams, unsigned int flags),
     (dom, disk, params, nparams, flags))
CALL(int, virTypedParamsAddULLong, (virTypedParameterPtr *params, int *nparams, int *maxparams, const char *name,
     unsigned long long value), (params, nparams, maxparams, name, value))
CALL(void, virTypedParamsFree, (virTypedParameterPtr params, int nparams), (params, nparams))
CALL(int, virDomainGetBlockJobInfo, (virDomainPtr dom, const char *disk, virDomainBlockJobInfoPtr info, unsigned int flags),
     (dom, disk, info, flags))
CALL(virDomainPtr, virDomainDefineXML, (virConnectPtr conn, const char *xml), (conn, xml))
CALL(int, virDomainUndefineFlags, (virDomainPtr domain, unsigned int flags), (domain, flags))
CALL(int, virConnectListAllDomains, (virConnectPtr conn, virDomainPtr **domains, unsigned int flags), (conn, domains, flags))
CALL(int, virDomainCreateWithFlags, (virDomainPtr domain, unsigned int flags), (domain, flags))
CALL(int, virDomainGetAutostart, (virDomainPtr domain, int *autostart), (domain, autostart))
CALL(int, virDomainSetAutostart, (virDomainPtr domain, int autostart), (domain, autostart))
CALL(int, virDomainAttachDeviceFlags, (virDomainPtr domain, const char *xml, unsigned int flags), (domain, xml, flags))
CALL(int, virDomainDetachDeviceFlags, (virDomainPtr domain, const char *xml, unsigned int flags), (domain, xml, flags))
CALL(int, virDomainUpdateDeviceFlags, (virDomainPtr domain, const char *xml, unsigned int flags), (domain, xml, flags))
CALL(int, virDomainSendProcessSignal, (virDomainPtr domain, long long pid_value, unsigned int signum, unsigned int flags),
     (domain, pid_value, signum, flags))
CALL(int, virDomainIsActive, (virDomainPtr dom), (dom))
CALL(int, virDomainIsPersistent, (virDomainPtr dom), (dom))
CALL(virDomainSnapshotPtr, virDomainSnapshotCreateXML, (virDomainPtr domain, const char *xmlDesc, unsigned int flags),
     (domain, xmlDesc, flags))
CALL(int, virDomainSnapshotFree, (virDomainSnapshotPtr snapshot), (snapshot))
CALL(int, virConnectListAllNetworks, (virConnectPtr conn, virNetworkPtr **nets, unsigned int flags), (conn, nets, flags))
CALL(virNetworkPtr, virNetworkLookupByName, (virConnectPtr conn, const char *name), (conn, name))
CALL(virNetworkPtr, virNetworkDefineXML, (virConnectPtr conn, const char *xmlDesc), (conn, xmlDesc))
CALL(int, virNetworkUndefine, (virNetworkPtr network), (network))
CALL(int, virNetworkUpdate, (virNetworkPtr network, unsigned int command, unsigned int section, int parentIndex, const char *xml,
     unsigned int flags), (network, command, section, parentIndex, xml, flags))
CALL(int, virNetworkCreate, (virNetworkPtr network), (network))
CALL(int, virNetworkDestroy, (virNetworkPtr network), (network))
CALL(int, virNetworkFree, (virNetworkPtr network), (network))
CALL(const char *, virNetworkGetName, (virNetworkPtr network), (network))
CALL(int, virNetworkGetUUIDString, (virNetworkPtr network, char *buf), (network, buf))
CALL(char *, virNetworkGetXMLDesc, (virNetworkPtr network, unsigned int flags), (network, flags))
CALL(char *, virNetworkGetBridgeName, (virNetworkPtr network), (network))
CALL(int, virNetworkGetAutostart, (virNetworkPtr network, int *autostart), (network, autostart))
CALL(int, virNetworkSetAutostart, (virNetworkPtr network, int autostart), (network, autostart))
CALL(int, virNetworkIsActive, (virNetworkPtr net), (net))
CALL(int, virNetworkIsPersistent, (virNetworkPtr net), (net))
CALL(void, virNetworkDHCPLeaseFree, (virNetworkDHCPLeasePtr lease), (lease))
CALL(int, virNetworkGetDHCPLeases, (virNetworkPtr network, const char *mac, virNetworkDHCPLeasePtr **leases, unsigned int flags),
     (network, mac, leases, flags))
CALL(virStoragePoolPtr, virStoragePoolLookupByName, (virConnectPtr conn, const char *name), (conn, name))
CALL(virStoragePoolPtr, virStoragePoolCreateXML, (virConnectPtr conn, const char *xmlDesc, unsigned int flags),
     (conn, xmlDesc, flags))
CALL(virStoragePoolPtr, virStoragePoolDefineXML, (virConnectPtr conn, const char *xmlDesc, unsigned int flags),
     (conn, xmlDesc, flags))
CALL(int, virStoragePoolBuild, (virStoragePoolPtr pool, unsigned int flags), (pool, flags))
CALL(int, virStoragePoolUndefine, (virStoragePoolPtr pool), (pool))
CALL(int, virStoragePoolCreate, (virStoragePoolPtr pool, unsigned int flags), (pool, flags))
CALL(int, virStoragePoolDestroy, (virStoragePoolPtr pool), (pool))
CALL(int, virStoragePoolDelete, (virStoragePoolPtr pool, unsigned int flags), (pool, flags))
CALL(int, virStoragePoolFree, (virStoragePoolPtr pool), (pool))
CALL(int, virStoragePoolRefresh, (virStoragePoolPtr pool, unsigned int flags), (pool, flags))
CALL(const char *, virStoragePoolGetName, (virStoragePoolPtr pool), (pool))
CALL(int, virStoragePoolGetUUIDString, (virStoragePoolPtr pool, char *buf), (pool, buf))
CALL(int, virStoragePoolGetInfo, (virStoragePoolPtr vol, virStoragePoolInfoPtr info), (vol, info))
CALL(char *, virStoragePoolGetXMLDesc, (virStoragePoolPtr pool, unsigned int flags), (pool, flags))
CALL(int, virStoragePoolSetAutostart, (virStoragePoolPtr pool, int autostart), (pool, autostart))
CALL(int, virStoragePoolListAllVolumes, (virStoragePoolPtr pool, virStorageVolPtr **vols, unsigned int flags), (pool, vols, flags))
CALL(virConnectPtr, virNetworkGetConnect, (virNetworkPtr network), (network))
CALL(virNetworkPtr, virNetworkLookupByUUIDString, (virConnectPtr conn, const char *uuid), (conn, uuid))
CALL(virConnectPtr, virStoragePoolGetConnect, (virStoragePoolPtr pool), (pool))
CALL(virStoragePoolPtr, virStoragePoolLookupByUUIDString, (virConnectPtr conn, const char *uuid), (conn, uuid))
CALL(virStorageVolPtr, virStorageVolLookupByKey, (virConnectPtr conn, const char *key), (conn, key))
CALL(virConnectPtr, virStorageVolGetConnect, (virStorageVolPtr vol), (vol))
CALL(virStorageVolPtr, virStorageVolLookupByName, (virStoragePoolPtr pool, const char *name), (pool, name))
CALL(const char *, virStorageVolGetName, (virStorageVolPtr vol), (vol))
CALL(const char *, virStorageVolGetKey, (virStorageVolPtr vol), (vol))
CALL(virStorageVolPtr, virStorageVolCreateXML, (virStoragePoolPtr pool, const char *xmldesc, unsigned int flags),
     (pool, xmldesc, flags))
CALL(int, virStorageVolDownload, (virStorageVolPtr vol, virStreamPtr stream, unsigned long long offset, unsigned long long length,
     unsigned int flags), (vol, stream, offset, length, flags))
CALL(int, virStorageVolUpload, (virStorageVolPtr vol, virStreamPtr stream, unsigned long long offset, unsigned long long length,
     unsigned int flags), (vol, stream, offset, length, flags))
CALL(int, virStorageVolDelete, (virStorageVolPtr vol, unsigned int flags), (vol, flags))
CALL(int, virStorageVolFree, (virStorageVolPtr vol), (vol))
CALL(int, virStorageVolGetInfo, (virStorageVolPtr vol, virStorageVolInfoPtr info), (vol, info))
CALL(char *, virStorageVolGetXMLDesc, (virStorageVolPtr pool, unsigned int flags), (pool, flags))
CALL(char *, virStorageVolGetPath, (virStorageVolPtr vol), (vol))
CALL(int, virStorageVolResize, (virStorageVolPtr vol, unsigned long long capacity, unsigned int flags), (vol, capacity, flags))
CALL(int, virStoragePoolIsActive, (virStoragePoolPtr pool), (pool))
CALL(virStreamPtr, virStreamNew, (virConnectPtr conn, unsigned int flags), (conn, flags))
CALL(int, virStreamSparseSendAll, (virStreamPtr st, virStreamSourceFunc handler, virStreamSourceHoleFunc holeHandler,
     virStreamSourceSkipFunc skipHandler, void *opaque), (st, handler, holeHandler, skipHandler, opaque))
CALL(int, virStreamRecvAll, (virStreamPtr st, virStreamSinkFunc handler, void *opaque), (st, handler, opaque))
CALL(int, virStreamFinish, (virStreamPtr st), (st))
CALL(int, virStreamFree, (virStreamPtr st), (st))
CALL(int, virDomainQemuMonitorCommand, (virDomainPtr domain, const char *cmd, char **result, unsigned int flags),
     (domain, cmd, result, flags))
CALL(int, virDomainQemuMonitorCommandWithFiles, (virDomainPtr domain, const char *cmd, unsigned int ninfiles, int *infiles,
     unsigned int *noutfiles, int **outfiles, char **result, unsigned int flags),
     (domain, cmd, ninfiles, infiles, noutfiles, outfiles, result, flags))
CALL(char *, virDomainQemuAgentCommand, (virDomainPtr domain, const char *cmd, int timeout, unsigned int flags),
     (domain, cmd, timeout, flags))
CALL(virErrorPtr, virGetLastError, (void), ())
CALL(void, virSetErrorFunc, (void *userData, virErrorFunc handler), (userData, handler))
