#pragma once
#include <sys/types.h>

// Like stat, but asks only which file a path names. Once stat has read a file's times, Linux records the time of the next
// write exactly, and the fdatasync after it takes half as long again.
int etch_file_identity(const char *path, dev_t *device, ino_t *inode);
