import Essentials
import EtcdAPI
import GoText
import Keyspace

/// The size of the current keys and values, by directory.
package struct Contents: Sendable {
  /// etcd reports no sizes, so they have to be read. This bounds the cost.
  static let bytesMax: Int64 = 16 << 20

  package private(set) var bytes: Int64 = 0
  /// False if there was more than may be read.
  private(set) var isComplete = false
  private var directories: [Data: Int64] = [:]

  init(bytes: Int64, directories: [Data: Int64]) {
    (self.bytes, self.directories, isComplete) = (bytes, directories, true)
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

  /// `/registry/events/` for all that lies below it.
  private static func directory(of key: Data) -> Data {
    let ends = key.indices.dropFirst().filter { key[$0] == UInt8(ascii: "/") }.prefix(2)
    return ends.last.map { Data(key[...$0]) } ?? key
  }

  /// `/events/ 1.8 MB, /app/ 20 kB`; nil if not all keys were read.
  package var largest: String? {
    guard isComplete, !directories.isEmpty else { return nil }
    let sorted = directories.sorted {
      $0.value == $1.value ? $0.key.lexicographicallyPrecedes($1.key) : $0.value > $1.value
    }
    return sorted.prefix(3).map { "\(Rules.text(ofKey: $0.key)) \(sizeText($0.value))" }.joined(separator: ", ")
  }
}
