// What Swift lacks for its heap: the functions that tune malloc, and a hint for the processor's cache.
#include <stdlib.h>
#ifdef __GLIBC__
#include <malloc.h>
#endif

static inline void etch_prefetch(const void *address) { __builtin_prefetch(address); }
