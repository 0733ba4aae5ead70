import Essentials

/// A value that the API server of Kubernetes has encrypted. etcd doesn't have the key.
///
///     k8s:enc:aescbc:v1:key1:…
package struct EncryptedValue {
  /// `encrypted by Kubernetes (aescbc v1, key1)`
  package let description: String

  /// Nil for any other value.
  package init?(_ value: Data) {
    guard value.starts(with: "k8s:enc:".utf8) else { return nil }
    let parts = value.split(separator: UInt8(ascii: ":"), maxSplits: 5, omittingEmptySubsequences: false)
    let names = parts.dropFirst(2).dropLast().filter { $0.allSatisfy { (0x20..<0x7f).contains($0) } }
      .map { String(decoding: $0, as: UTF8.self) }
    description = "encrypted by Kubernetes" + (names.count == 3 ? " (\(names[0]) \(names[1]), \(names[2]))" : "")
  }
}
