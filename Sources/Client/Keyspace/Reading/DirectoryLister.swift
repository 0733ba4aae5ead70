import Essentials
import EtcdAPI

/// Lists the entries below a prefix in key order. It reads through small directories, and skips large ones.
///
///     keys      /a  /d/1  /d/2 … /d/1000000  /e/1  /k  /x/1        entries    /a  /d/  /e/  /k  /x/
///
///     read 1    the first keys: /a, /d/1, /d/2 …         /d/ fills the page, so the rest of it is skipped
///     read 2    [/d0 /e) [/e /f) [/f /g) … [/z /{) [/{ …     the first keys of each gap: /e/1, /k, /x/1
///
/// Large directories often have large neighbours. So the unread range after a large directory is split into "gaps",
/// which are read concurrently. Twenty directories take four or five round trips. For any layout, the cost is bounded:
///
/// - No key is read twice.
/// - Splitting adds at most `freeSplits` gaps, and one more for every `keysPerSplit` keys.
/// - Each page of a gap is larger than the one before, up to `limitMax`.
package struct DirectoryLister {
  package struct Entry {
    /// A key, or a directory with its slash.
    package let name: Data
    package let isDirectory: Bool
    /// Whether a key has exactly this name. That can be true of a directory too.
    package let isKey: Bool
    /// The number of keys in the entry; nil for a directory that wasn't read in one piece.
    package var keyCount: Int?
  }

  /// A part of the listing: an entry that was found, or a range that is still unread.
  private enum Part {
    case entry(Entry)
    case gap(Gap)
  }

  /// A range of keys that hasn't been read yet.
  private struct Gap {
    var ranges: PageRanges
    /// The number of keys to request.
    var limit: Int64
    /// The entry before the gap, which may continue in it.
    var previous: Data?
    /// The number of splits that led to this gap.
    var generation = 0
    /// The server's count for the whole gap, from its first response.
    var count: Int?
    var receivedCount = 0
  }

  /// The size of the first page, which covers most directories and is cheap to read.
  private static let firstLimit: Int64 = 100
  private static let limitMax: Int64 = 25_000
  /// The number of gaps to read concurrently. It is below the 128 calls that nginx allows at once on a connection.
  private static let gapsMax = 100
  /// Limits repeated splitting, because etcd counts all keys in a gap again after each split.
  private static let generationsMax = 6
  private static let freeSplits = 200
  private static let keysPerSplit = 500
  /// A request costs etcd about as much as reading this many names.
  private static let keysPerRequest = 30

  private let etcd: any Etcd
  package let prefix: Data
  private let depth: Int64
  private let isSerializable: Bool
  /// Reads the newest keys each time, not all at the revision of the first read.
  private let isLive: Bool
  /// The largest number of keys to request at once. It shrinks after a timeout.
  private var currentLimitMax = Self.limitMax
  /// In key order; entries before `position` have been returned.
  private var parts: [Part]
  private var position = 0
  private var splitsLeft = Self.freeSplits
  /// The revision that is listed: the one given, or that of the first read. If the list is live, that of the last read.
  package private(set) var revision: Int64
  /// The number of keys that have been read.
  package private(set) var keyCount: Int64 = 0
  /// The number of keys below the prefix, which is known after the first read.
  package private(set) var totalCount = 0

  /// - Parameters:
  ///   - prefix: a directory with its slash, nothing for the top level, or the beginning of a name.
  ///   - revision: 0 for the newest.
  ///   - depth: the level whose directories are listed. The directories above it are replaced by their contents.
  ///   - isSerializable: lets any member answer, even one that is behind.
  ///   - isLive: for a list that stays open and follows changes. An old revision may be compacted meanwhile.
  package init(
    below prefix: Data, on etcd: any Etcd, at revision: Int64 = 0, depth: Int64 = 1, isSerializable: Bool = false,
    isLive: Bool = false
  ) {
    self.etcd = etcd
    self.prefix = prefix
    self.revision = revision
    self.depth = depth
    self.isSerializable = isSerializable
    self.isLive = isLive
    parts = [.gap(Gap(ranges: PageRanges(KeyRange(prefix: prefix)), limit: Self.firstLimit))]
  }

  package mutating func next() async throws(EtcdError) -> Entry? {
    while position < parts.count {
      if case .entry(let entry) = parts[position] {
        position += 1
        return entry
      }
      try await readFirstGaps()
    }
    return nil
  }

  /// True if ``next()`` has to wait for the server.
  package var needsRead: Bool { if case .gap = parts.dropFirst(position).first { true } else { false } }

  /// Reads once, and returns the entries found, in key order. Later reads may find others between them. Don't combine
  /// it with ``next()``.
  ///
  /// - Parameter keyLimit: the most keys to read, at least 1.
  package mutating func read(keyLimit: Int64 = .max) async throws(EtcdError) -> [Data] {
    parts.removeAll { if case .entry = $0 { true } else { false } }
    position = 0
    if !parts.isEmpty { try await readFirstGaps(keyLimit: keyLimit) }
    return parts.compactMap { if case .entry(let entry) = $0 { entry.name } else { nil } }
  }

  /// The key before which every entry has been found; nil if the listing is complete.
  package var frontier: Data? {
    for case .gap(let gap) in parts { return gap.ranges.next.key }
    return nil
  }

  private mutating func readFirstGaps(keyLimit: Int64 = .max) async throws(EtcdError) {
    // Check for cancellation here, because an embedded node answers without suspending and wouldn't notice it.
    if Task.isCancelled { throw .cancelled }
    var gaps: [Gap] = []
    var keysLeft = min(keyLimit, currentLimitMax)
    for case .gap(var gap) in parts[position...] where gaps.count < Self.gapsMax {
      guard gaps.isEmpty || gap.limit <= keysLeft else { break }
      gap.limit = min(gap.limit, keysLeft)
      keysLeft -= gap.limit
      gaps.append(gap)
    }
    var responses = try await read(gaps)[...]
    if keyCount == 0 {  // The first read covers the whole prefix.
      totalCount = Int(responses[0].count)
      splitsLeft += totalCount / Self.keysPerSplit
    }
    var updatedParts: [Part] = []
    for part in parts[position...] {
      if case .gap(let gap) = part, let response = responses.popFirst() {
        keyCount += Int64(response.kvs.count)
        updatedParts += try contents(of: gap, response)
      } else {
        updatedParts.append(part)
      }
    }
    parts = updatedParts
    position = 0
  }

  private mutating func read(_ gaps: [Gap]) async throws(EtcdError) -> [RangeResponse] {
    let requests = gaps.map { gap in
      RangeRequest(gap.ranges.next, at: isLive ? 0 : revision) {
        $0.limit = min(gap.limit, currentLimitMax)
        $0.keysOnly = true
        $0.serializable = isSerializable
      }
    }
    let responses: [RangeResponse]
    do throws(EtcdError) {
      responses = try await etcd.ranges(requests)
    } catch {
      // If the read timed out although the cluster responds, retry with much smaller pages, down to two keys.
      let largest = requests.map(\.limit).max() ?? 0
      guard largest > 2, await etcd.suggestsSmallerRead(after: error) else { throw error }
      currentLimitMax = max(2, largest / 16)
      return try await read(gaps)
    }
    if revision == 0 || isLive { revision = responses[0].header.revision }
    return responses
  }

  private mutating func contents(of gap: Gap, _ response: RangeResponse) throws(EtcdError) -> [Part] {
    var gap = gap
    let count = gap.count ?? Int(response.count)
    gap.count = count
    gap.receivedCount += response.kvs.count
    // Aim for a range of a little less than the largest page, because the range's end is only a guess.
    gap.ranges.move(past: response, reach: etcd.isKine ? Kine.reach : Int(Self.limitMax) * 4 / 5)
    var entries = entries(in: response.kvs)
    var rest: [Gap] = []
    if gap.ranges.isAtEnd {
      if !isLive { try EtcdError.checkComplete(gap.receivedCount, of: count) }
    } else {
      var following = gap
      following.limit = min(max(gap.limit * 10, Self.firstLimit), currentLimitMax)
      following.previous = entries.last?.name ?? gap.previous
      rest = [following]
      if let last = entries.last, last.isDirectory {
        entries[entries.count - 1].keyCount = nil  // The directory may continue on the next page.
        let fillsMostOfPage = response.more && last.keyCount! > response.kvs.count / 2
        if fillsMostOfPage {
          rest = skip(last.name, after: entries.dropLast().last?.name ?? gap.previous, in: following)
        }
      }
    }
    return entries.drop { $0.name == gap.previous }.map(Part.entry) + rest.map(Part.gap)
  }

  private func entries(in page: [KeyValue]) -> [Entry] {
    var entries: [Entry] = []
    var entry = (name: prefix, isDirectory: false)
    for kv in page {
      if entry.isDirectory, kv.key.starts(with: entry.name) {
        entries[entries.count - 1].keyCount? += 1
        continue
      }
      entry = DirectoryPath.entry(of: kv.key, below: prefix)
      for _ in 1..<depth {
        guard entry.isDirectory else { break }
        entry = DirectoryPath.entry(of: kv.key, below: entry.name)
      }
      entries.append(
        Entry(name: entry.name, isDirectory: entry.isDirectory, isKey: entry.name.count == kv.key.count, keyCount: 1))
    }
    return entries
  }

  /// Returns what is left of `gap` after a large directory, split at its likely neighbours if that is affordable.
  private mutating func skip(_ directory: Data, after previous: Data?, in gap: Gap) -> [Gap] {
    let rest = KeyRange(key: KeyRange.end(ofPrefix: directory), end: gap.ranges.rest.end)
    guard gap.ranges.rest.contains(rest.key) else { return [] }
    let unreadCount = gap.count! - gap.receivedCount
    let sharedLength = previous.map { zip($0, directory).prefix { $0 == $1 }.count }
    let neighbours = LikelyNeighbours(of: directory, prefixLength: prefix.count, sharedLength: sharedLength)
    let starts =
      [rest.key] + neighbours.beginnings(amongKeys: unreadCount).filter { $0 != rest.key && rest.contains($0) }
    let isAffordable = starts.count - 1 <= splitsLeft && starts.count * Self.keysPerRequest <= unreadCount
    // kine scans the rest of the directory for each request, so splitting would only add to its work.
    guard isAffordable, gap.generation < Self.generationsMax, !etcd.isKine else {
      return [Gap(ranges: PageRanges(rest), limit: gap.limit, previous: directory, generation: gap.generation)]
    }
    splitsLeft -= starts.count - 1
    // Each new gap first requests only two keys, or twice as many for each earlier split.
    return zip(starts, starts.dropFirst() + [rest.end]).map { start, end in
      Gap(
        ranges: PageRanges(KeyRange(key: start, end: end)), limit: 2 << gap.generation, previous: directory,
        generation: gap.generation + 1)
    }
  }
}
