// What Swift lacks for its heap: the functions that tune malloc, and a hint for the processor's cache.
#include <stdlib.h>
#ifdef __GLIBC__
#include <malloc.h>
#endif

static inline void etch_prefetch(const void *address) { __builtin_prefetch(address); }

// The bytes that malloc has handed out and not got back; 0 if it can't tell.
static inline size_t etch_heap_in_use(void) {
#if defined(__GLIBC__) && (__GLIBC__ > 2 || __GLIBC_MINOR__ >= 33)
  struct mallinfo2 heap = mallinfo2();
  return heap.uordblks + heap.hblkhd;
#else
  return 0;
#endif
}

// The freed bytes that malloc keeps for reuse; 0 if it can't tell.
static inline size_t etch_heap_freed(void) {
#if defined(__GLIBC__) && (__GLIBC__ > 2 || __GLIBC_MINOR__ >= 33)
  struct mallinfo2 heap = mallinfo2();
  return heap.fordblks;
#else
  return 0;
#endif
}
