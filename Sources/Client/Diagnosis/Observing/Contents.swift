import Essentials
import EtcdAPI
import GoText
import Keyspace

/// The size of the current keys and values, by directory.
package struct Contents: Sendable {
  /// etcd doesn't report sizes, so the keys have to be read. This limit bounds the cost.
  static let bytesMax: Int64 = 16 << 20

  package private(set) var bytes: Int64 = 0
  /// False if the scan stopped at ``bytesMax``.
  private(set) var isComplete = false
  private var directories: [Data: Int64] = [:]

  init(bytes: Int64, directories: [Data: Int64]) {
    self.bytes = bytes
    self.directories = directories
    isComplete = true
  }

  package init(of etcd: any Etcd) async throws(EtcdError) {
    var scan = KeyScan(.all, on: etcd, afterCompaction: {})
    while let page = try await scan.next() {
      for pair in page {
        let size = Int64(pair.key.count + pair.value.count)
        bytes += size
        directories[Self.directory(of: pair.key), default: 0] += size
      }
      if bytes > Self.bytesMax { return }
    }
    isComplete = true
  }

  /// The first two levels of a key, such as `/registry/events/`.
  private static func directory(of key: Data) -> Data {
    let slashes = key.indices.dropFirst().filter { key[$0] == UInt8(ascii: "/") }
    guard let end = slashes.prefix(2).last else { return key }
    return Data(key[...end])
  }

  /// The three largest directories, as in `/events/ 1.8 MB, /app/ 20 kB`; nil if not all keys were read.
  package var largest: String? {
    guard isComplete, !directories.isEmpty else { return nil }
    let sorted = directories.sorted { first, second in
      if first.value != second.value { return first.value > second.value }
      return first.key.lexicographicallyPrecedes(second.key)
    }
    return list(sorted.prefix(3).map { "\(keyText($0.key)) \(sizeText($0.value))" })
  }
}
