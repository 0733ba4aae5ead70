// Swift's Glibc module lacks the functions that tune malloc.
#include <stdlib.h>
#ifdef __GLIBC__
#include <malloc.h>
#endif
