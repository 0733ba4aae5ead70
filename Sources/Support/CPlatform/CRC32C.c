#include "CRC32C.h"

#include <stdlib.h>
#include <string.h>

#if defined(__x86_64__)

#include <cpuid.h>

bool etch_has_crc32c(void) {
  unsigned a, b, c, d;
  return __get_cpuid(1, &a, &b, &c, &d) && (c & bit_SSE4_2);
}

__attribute__((target("sse4.2"))) uint32_t etch_crc32c(uint32_t crc, const void *bytes, size_t count) {
  const unsigned char *next = bytes;
  uint64_t wide = crc;
  for (; count >= 8; next += 8, count -= 8) {
    uint64_t word;
    memcpy(&word, next, 8);
    wide = __builtin_ia32_crc32di(wide, word);
  }
  crc = (uint32_t)wide;
  for (; count > 0; next++, count--) crc = __builtin_ia32_crc32qi(crc, *next);
  return crc;
}

#else

bool etch_has_crc32c(void) { return false; }

uint32_t etch_crc32c(uint32_t crc, const void *bytes, size_t count) { abort(); }

#endif
