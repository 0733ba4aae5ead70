import Essentials
import EtcdAPI
import ShellOutput

/// The details of an entry: the key-value pair of a key, or the key count and first keys of a directory.
struct KeyFacts: Sendable, Equatable {
  /// The number of keys to read from a directory, to estimate its size and preview its contents.
  static let sampleCount: Int64 = 8
  /// The number of bytes to keep of each previewed value.
  private static let previewSize = 200

  /// The store's revision when this was read.
  var revision: Int64
  var count: Int
  /// The total size of the values in bytes.
  var size: Int
  /// True if only the first keys of a directory were measured.
  var isEstimate = false
  /// For a key, its key-value pair. For a directory, its first pairs, with the values cut to `previewSize`.
  var sample: [KeyValue]
  /// The keys in `sample` whose values may be secret.
  var secretKeys: Set<Data> = []
  /// True if the entry has changed and must be read again.
  var isStale = false

  var kv: KeyValue? { sample.first }

  init(of kv: KeyValue?, at revision: Int64) {
    self.revision = revision
    count = kv == nil ? 0 : 1
    size = kv?.value.count ?? 0
    sample = kv.map { [$0] } ?? []
  }

  init(ofDirectory response: RangeResponse, under policy: SecretPolicy) {
    revision = response.header.revision
    count = Int(response.count)
    let measured = response.kvs.reduce(0) { $0 + $1.value.count }
    isEstimate = count > response.kvs.count
    size = isEstimate ? measured / max(1, response.kvs.count) * count : measured
    secretKeys = Set(response.kvs.filter { policy.hides($0.value, named: $0.key) }.map(\.key))
    sample = response.kvs.map { kv in
      var kv = kv
      kv.value = Data(kv.value.prefix(Self.previewSize))
      return kv
    }
  }

  /// Updates a directory's count and estimated size after a change below it.
  mutating func countChange(_ event: Event) {
    // Read the directory again if it was measured in full or has shrunk to the sample size. That is cheap and exact.
    isStale = isStale || !isEstimate || count <= Self.sampleCount
    if event.type == .delete {
      size -= size / max(1, count)  // The event lacks the old value, so subtract the average size.
      count = max(0, count - 1)
    } else if event.kv.version == 1 {  // A new key.
      size += event.kv.value.count
      count += 1
    }
  }
}

struct LeaseFacts: Sendable, Equatable {
  var granted: Int64  // The original TTL in seconds.
  /// Seconds left when this was read; negative if the lease has expired.
  var timeToLive: Int64
  var keys: [Data]
  /// When this was read.
  var time: Duration

  /// True if the lease should be read again, because a client may have renewed it in the meantime.
  func isOld(at now: Duration) -> Bool { timeToLive >= 0 && now - time >= .seconds(5) }

  func remaining(at now: Duration) -> Int64 { max(0, timeToLive - (now - time).components.seconds) }
}
