// Go ignores the key usage of a server's or client's own certificate. BoringSSL checks it in the handshake, whoever verifies
// the chain, and has no setting for that. So the linker sends the calls of bssl::ssl_cert_check_key_usage here (`--wrap` in
// Package.swift). Apple's linker can't, and BoringSSL's rule applies there.
#ifdef __linux__

#include <stdbool.h>

#define CHECK_KEY_USAGE(prefix) prefix##_ZN4bssl13CNIOBoringSSL24ssl_cert_check_key_usageEPK6cbs_stNS0_15ssl_key_usage_tE

bool CHECK_KEY_USAGE(__wrap_)(const void *certificate, int usage) { return true; }

// Wrapping a name that no longer exists is no error. This reference makes the link fail if BoringSSL renames the function.
bool CHECK_KEY_USAGE(__real_)(const void *certificate, int usage);
__attribute__((used, retain)) static const void *const original = CHECK_KEY_USAGE(__real_);

#endif
