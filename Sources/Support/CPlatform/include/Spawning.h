// glibc has this since 2.34, but declares it only with _GNU_SOURCE, which Swift doesn't define.
#include <spawn.h>
#ifdef __GLIBC__
int posix_spawn_file_actions_addclosefrom_np(posix_spawn_file_actions_t *actions, int from);
#endif
