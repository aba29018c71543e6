#include <libvirt/libvirt.h>
#include <libvirt/libvirt-qemu.h>
#include <libvirt/virterror.h>

#include "xml.h"

/// Loads libvirt's library, unless this has happened. Returns the reason if that is impossible, otherwise NULL.
const char *libvirtLoadingError(void);
