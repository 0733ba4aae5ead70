import Essentials

/// Extracts NAME from a lock's key, which is `NAME/LEASE` with the lease ID in hexadecimal. Nil for any other key.
package func lockName(of key: Data, on lease: Int64) -> Data? {
  guard let slash = key.lastIndex(of: UInt8(ascii: "/")),
    UInt64(String(decoding: key[(slash + 1)...], as: UTF8.self), radix: 16) == UInt64(bitPattern: lease)
  else { return nil }
  return Data(key[..<slash])
}
