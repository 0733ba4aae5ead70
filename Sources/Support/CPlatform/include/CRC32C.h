#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/// True if the processor has an instruction for CRC-32C. Swift can't ask for one in a single function.
bool etch_has_crc32c(void);

/// Continues a CRC-32C by that instruction, without inverting it before or after. Only if `etch_has_crc32c()`.
uint32_t etch_crc32c(uint32_t crc, const void *bytes, size_t count);
