/// Returns the address of a function in libvirt or in a library that it has loaded. Exits if there is none.
__attribute__((visibility("hidden"))) void *findLibraryFunction(const char *name);

/// Evaluates to a function of these libraries, with the type that its header declares.
#define LOADED(name) ((__typeof__(&name))findLibraryFunction(#name))
