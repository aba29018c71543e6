#include <stdlib.h>

// Swift Testing starts all tests at once by default, and then tests with timeouts fail. A package cannot configure that, so this sets the
// variable before the test bundle's `main`, unless the user has set it.
__attribute__((constructor)) static void limit_parallelism(void) { setenv("SWT_EXPERIMENTAL_MAXIMUM_PARALLELIZATION_WIDTH", "8", 0); }
