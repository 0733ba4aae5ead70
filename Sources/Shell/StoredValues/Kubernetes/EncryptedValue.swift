import Essentials

/// A value that the API server of Kubernetes has encrypted. etcd doesn't have the encryption key.
///
///     k8s:enc:aescbc:v1:key1:…
package struct EncryptedValue {
  /// `encrypted by Kubernetes (aescbc v1, key1)`
  package let description: String

  /// Returns nil if the value is not encrypted.
  package init?(_ value: Data) {
    guard value.withUnsafeBytes({ $0.starts(with: "k8s:enc:".utf8) }) else { return nil }
    let text = String(decoding: value.prefix { (0x20..<0x7f).contains($0) }, as: UTF8.self)
    // Captures the provider, version and key name. k3s puts a timestamp, with its colons, in a rotated key's name.
    let match = text.prefixMatch(of: /k8s:enc:([^:]*):([^:]*):([^:]*T\d\d:\d\d:\d\d(?:Z|[+-]\d\d:\d\d)|[^:]*):/)
    description = "encrypted by Kubernetes" + (match.map { " (\($0.1) \($0.2), \($0.3))" } ?? "")
  }
}
