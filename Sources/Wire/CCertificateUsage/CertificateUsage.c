// Judges what a certificate may be used for as Go does, so that etch accepts the certificates that etcd and etcdctl
// accept. Authorities, signatures, dates and names remain BoringSSL's to check.
//
// BoringSSL is stricter, and has no setting for it. So the linker sends its calls of two functions here (`--wrap` in
// Package.swift). Apple's linker can't, and BoringSSL's rules apply there.
#ifdef __linux__

#include <CNIOBoringSSL_x509.h>
#include <stdbool.h>

// A certificate is fit if it lists no extended key usages, or the one in question, or anyExtendedKeyUsage.
int __wrap_CNIOBoringSSL_X509_check_purpose(X509 *certificate, int purpose, int isAuthority) {
  if (purpose != X509_PURPOSE_SSL_SERVER && purpose != X509_PURPOSE_SSL_CLIENT) return 0;
  if (isAuthority && !X509_check_ca(certificate)) return 0;
  uint32_t wanted = purpose == X509_PURPOSE_SSL_SERVER ? XKU_SSL_SERVER : XKU_SSL_CLIENT;
  // All bits are set without the extension, and none if an extension is invalid.
  return (X509_get_extended_key_usage(certificate) & (wanted | XKU_ANYEKU)) != 0;
}

// bssl::ssl_cert_check_key_usage. Go ignores the key usage of a server's or client's own certificate.
bool __wrap__ZN4bssl13CNIOBoringSSL24ssl_cert_check_key_usageEPK6cbs_stNS0_15ssl_key_usage_tE(
    const CBS *certificate, int usage) {
  return true;
}

#endif
