// The parts of swift-nio-ssl's BoringSSL that neither it nor swift-crypto offers.
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

// Verifies an ECDSA signature in DER. The key is a SubjectPublicKeyInfo in DER. swift-crypto lacks the curve P-224.
bool isValidECDSASignature(
    const uint8_t *signature, size_t signatureSize, const uint8_t *digest, size_t digestSize, const uint8_t *key,
    size_t keySize);
