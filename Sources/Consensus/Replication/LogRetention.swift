import EtcdAPI

/// Decides how much of the log stays in memory for slow members. A member that needs older entries gets a snapshot.
///
/// The applied log is divided into chunks of 5,000 entries or 32 MiB, or less if memory is short. The newest chunk is
/// always kept. Older chunks are kept while an active member needs them, but all of them are dropped once there are
/// more than `chunkLimit` chunks.
public struct LogRetention: Sendable {
  /// The entries in a chunk. etcd keeps the same number for slow followers.
  public static let entryCount = 5000
  /// The maximum number of chunks to keep. 20 chunks are 100,000 entries, which etcd keeps between two snapshots.
  static let chunkLimit = 20

  /// The bytes in a chunk.
  public let byteCount: Int
  private var chunkEnds: [UInt64] = []  // The last index of each complete chunk, oldest first.
  private var entriesInChunk = 0
  private var bytesInChunk = 0

  /// - Parameter memory: the bytes that the node may use. Its two newest chunks take at most an eighth of them.
  public init(memory: Int = .max) { byteCount = min(32 << 20, memory / 16) }

  /// Counts applied entries.
  /// - Parameter needed: the first entry that an active member still lacks.
  /// - Returns: the entry up to which the log can be compacted now; nil if none can go.
  mutating func applied(_ new: [RaftEntry], needed: UInt64?) -> UInt64? {
    entriesInChunk += new.count
    for entry in new { bytesInChunk += entry.data.count }
    guard entriesInChunk >= Self.entryCount || bytesInChunk >= byteCount, let last = new.last else { return nil }
    (entriesInChunk, bytesInChunk) = (0, 0)
    chunkEnds.append(last.index)
    var removable = chunkEnds.count - 1  // Always keep the newest chunk.
    if chunkEnds.count <= Self.chunkLimit, let needed {
      removable = min(removable, chunkEnds.prefix { $0 < needed }.count)
    }
    guard removable > 0 else { return nil }
    defer { chunkEnds.removeFirst(removable) }
    return chunkEnds[removable - 1]
  }
}
