// Linked only into the static program, so that it needs no files from the machine on which it runs.
#define _GNU_SOURCE
#include <nss.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

// MARK: Names

// glibc would load the modules that /etc/nsswitch.conf names, such as mdns or systemd. Those belong to the machine's own glibc,
// and can crash another. `files` and `dns` are built in.
__attribute__((constructor)) static void useBuiltInLookups(void) {
  __nss_configure_lookup("hosts", "files dns");
  __nss_configure_lookup("passwd", "files");
  __nss_configure_lookup("group", "files");
  __nss_configure_lookup("services", "files");
}

// Without /etc/host.conf, glibc would use only the first line of /etc/hosts for a name, such as ::1 for localhost. `setenv`
// can't say so: it moves the environment, and Swift's runtime finds the arguments beside that.
char *__real_getenv(const char *name);

char *__wrap_getenv(const char *name) {
  char *value = __real_getenv(name);
  return value == NULL && strcmp(name, "RESOLV_MULTI") == 0 ? "on" : value;
}

// MARK: UTF-8

// glibc reads the classes and widths of characters from this file, which Alpine and most containers lack. Without it, libedit
// takes é for a Meta key.
#define CHARACTERS_FILE "/usr/lib/locale/C.utf8/LC_CTYPE"

static const unsigned char characters[] = {
#embed CHARACTERS_FILE
};

int __real___open_nocancel(const char *path, int flags, int mode);

int __wrap___open_nocancel(const char *path, int flags, int mode) {
  int copy = strcmp(path, CHARACTERS_FILE) == 0 ? memfd_create("LC_CTYPE", MFD_CLOEXEC) : -1;
  if (copy >= 0 && pwrite(copy, characters, sizeof characters, 0) == sizeof characters) return copy;
  if (copy >= 0) close(copy);
  return __real___open_nocancel(path, flags, mode);
}

// MARK: Backtraces

// At every start, Swift's runtime looks for a helper that the archive doesn't have. Without /proc, it would abort before etch
// can say what is missing.
char *__wrap_swift_copyAuxiliaryExecutablePath(const char *name) { return NULL; }
