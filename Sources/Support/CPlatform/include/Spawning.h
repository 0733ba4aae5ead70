// glibc has this since 2.34, but declares it only with _GNU_SOURCE, which Swift doesn't define.
#include <spawn.h>
#ifdef __GLIBC__
int posix_spawn_file_actions_addclosefrom_np(posix_spawn_file_actions_t *actions, int from);
#endif

#ifdef __linux__
#include <sys/prctl.h>
// Swift doesn't import variadic functions, and a statically linked program can't look them up with dlsym.
static inline void etch_become_subreaper(void) { prctl(PR_SET_CHILD_SUBREAPER, 1UL, 0UL, 0UL, 0UL); }
#endif
