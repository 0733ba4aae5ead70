// Linux keeps a file's ACL in an extended attribute. Swift's Glibc module lacks this header.
#ifdef __linux__
#include <sys/xattr.h>
#endif
