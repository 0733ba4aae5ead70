#include "CBoringSSL.h"

#include <CNIOBoringSSL_ecdsa.h>
#include <CNIOBoringSSL_err.h>
#include <CNIOBoringSSL_evp.h>
#include <CNIOBoringSSL_ec_key.h>

bool isValidECDSASignature(
    const uint8_t *signature, size_t signatureSize, const uint8_t *digest, size_t digestSize, const uint8_t *key,
    size_t keySize) {
  EC_KEY *decoded = d2i_EC_PUBKEY(NULL, &key, (long)keySize);
  bool isValid = decoded && ECDSA_verify(0, digest, digestSize, signature, signatureSize, decoded) == 1;
  EC_KEY_free(decoded);
  // Otherwise the handshake that is under way would report these errors as its own.
  ERR_clear_error();
  return isValid;
}
