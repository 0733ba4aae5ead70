#define _GNU_SOURCE
#include "FileIdentity.h"

#include <fcntl.h>
#include <sys/stat.h>
#ifdef STATX_INO
#include <sys/sysmacros.h>
#endif

int etch_file_identity(const char *path, dev_t *device, ino_t *inode) {
#ifdef STATX_INO
  struct statx partial;
  // A container may forbid statx, so stat has the last word after a failure.
  if (statx(AT_FDCWD, path, 0, STATX_INO, &partial) == 0) {
    *device = makedev(partial.stx_dev_major, partial.stx_dev_minor);
    *inode = partial.stx_ino;
    return 0;
  }
#endif
  struct stat whole;
  if (stat(path, &whole) != 0) return -1;
  *device = whole.st_dev;
  *inode = whole.st_ino;
  return 0;
}
