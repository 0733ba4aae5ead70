import Essentials
import EtcdAPI

/// Lists the entries directly below a prefix in key order, without reading everything below them.
///
///     keys      /a  /d/1  /d/2 … /d/1000000  /e/1  /k  /x/1        entries    /a  /d/  /e/  /k  /x/
///
///     read 1    the first keys: /a, /d/1, /d/2 …         what follows /d/ is unknown
///     read 2    [/d0 /e) [/e /f) [/f /g) … [/z /{) [/{ …     the first keys of each gap: /e/1, /k, /x/1
///
/// A small level is read in one request. In a large one, the keys after a directory are split into gaps: one for each
/// letter or digit that may follow at the position where the directory's name differs from the previous entry, or in
/// the number at its end. Many gaps are read at once, so that the cost depends on the number of entries, not on the
/// keys below them: twenty directories take four or five round trips. (etcd counts all keys of each range that it
/// reads; small gaps keep that short as well, and in a long run of plain keys ``PageRanges`` does.)
package struct DirectoryLister {
  /// The knowledge about a part of the level.
  private enum Part {
    case entry(Data)
    case gap(Gap)
  }

  /// A range of keys that hasn't been read yet.
  private struct Gap {
    var ranges: PageRanges
    var end: Data
    /// The number of keys to request.
    var limit: Int64
    /// The entry before the gap.
    var previous: Data?
    /// The server's count for the whole gap, from its first response.
    var count: Int?
    var receivedCount = 0

    init(from: Data, end: Data, limit: Int64, previous: Data? = nil) {
      ranges = PageRanges(KeyRange(key: from, end: end))
      self.end = end
      self.limit = limit
      self.previous = previous
    }
  }

  /// Enough for most levels, and cheap to read.
  private static let firstLimit: Int64 = 100
  private static let limitMax: Int64 = 10_000
  /// Less than the 128 calls that nginx allows at once on a connection.
  private static let gapsMax = 100
  /// The number of digits at the end of a name that are expected to count up.
  private static let digitsMax = 3
  /// Above this many keys in a gap, it is worth about 80 more requests to keep etcd from counting them once more.
  private static let manyKeys = 50_000

  private let etcd: any Etcd
  package let prefix: Data
  private let isSerializable: Bool
  /// Reads the newest keys each time, not all at the revision of the first read.
  private let isLive: Bool
  /// The largest number of keys to request at once.
  private var limitMax = Self.limitMax
  /// In key order; entries before `position` have been returned.
  private var parts: [Part]
  private var position = 0
  /// Known after the first read.
  private var isKine = false
  /// The revision that is listed: the one given, or that of the first read. If the list is live, that of the last read.
  package private(set) var revision: Int64
  /// The number of keys that have been read.
  package private(set) var keyCount: Int64 = 0

  /// - Parameters:
  ///   - prefix: a directory with its slash, nothing for the top level, or the beginning of a name.
  ///   - revision: 0 for the newest.
  ///   - isSerializable: lets any member answer, even one that is behind.
  ///   - isLive: for a list that stays open and follows changes. An old revision may be compacted meanwhile.
  package init(
    below prefix: Data, on etcd: any Etcd, at revision: Int64 = 0, isSerializable: Bool = false, isLive: Bool = false
  ) {
    self.etcd = etcd
    self.prefix = prefix
    self.revision = revision
    self.isSerializable = isSerializable
    self.isLive = isLive
    let range = KeyRange(prefix: prefix)
    parts = [.gap(Gap(from: range.key, end: range.end, limit: Self.firstLimit))]
  }

  /// Returns the next entry: a key, or a directory with its slash.
  package mutating func next() async throws(EtcdError) -> Data? {
    while position < parts.count {
      if case .entry(let entry) = parts[position] {
        position += 1
        return entry
      }
      try await readFirstGaps()
    }
    return nil
  }

  /// Reads once, and returns the entries found, in key order. Later reads may find others between them. Don't combine
  /// it with ``next()``.
  ///
  /// - Parameter keyLimit: the most keys to read, at least 1.
  package mutating func read(keyLimit: Int64 = .max) async throws(EtcdError) -> [Data] {
    parts.removeAll { if case .entry = $0 { true } else { false } }
    position = 0
    if !parts.isEmpty { try await readFirstGaps(keyLimit: keyLimit) }
    return parts.compactMap { if case .entry(let entry) = $0 { entry } else { nil } }
  }

  /// The position up to which every entry has been found; nil if all have.
  package var frontier: Data? {
    for case .gap(let gap) in parts { return gap.ranges.next.key }
    return nil
  }

  private mutating func readFirstGaps(keyLimit: Int64 = .max) async throws(EtcdError) {
    var gaps: [Gap] = []
    var keysLeft = keyLimit
    for case .gap(var gap) in parts[position...] where gaps.count < Self.gapsMax && keysLeft > 0 {
      gap.limit = min(gap.limit, keysLeft)
      keysLeft -= gap.limit
      gaps.append(gap)
    }
    var found = try await read(gaps)[...]
    isKine = etcd.isKine
    var known: [Part] = []
    for part in parts[position...] {
      if case .gap(let gap) = part, let response = found.popFirst() {
        keyCount += Int64(response.kvs.count)
        known += try contents(of: gap, response)
      } else {
        known.append(part)
      }
    }
    parts = known
    position = 0
  }

  private mutating func read(_ gaps: [Gap]) async throws(EtcdError) -> [RangeResponse] {
    let requests = gaps.map { gap in
      RangeRequest(gap.ranges.next, at: isLive ? 0 : revision) {
        $0.limit = min(gap.limit, limitMax)
        $0.keysOnly = true
        $0.serializable = isSerializable
      }
    }
    let responses: [RangeResponse]
    do throws(EtcdError) {
      responses = try await etcd.ranges(requests)
    } catch {
      let largest = requests.map(\.limit).max() ?? 0
      guard largest > 2, await etcd.suggestsSmallerRead(after: error) else { throw error }
      limitMax = max(2, largest / 16)
      return try await read(gaps)
    }
    if revision == 0 || isLive { revision = responses[0].header.revision }
    return responses
  }

  private func contents(of gap: Gap, _ response: RangeResponse) throws(EtcdError) -> [Part] {
    var entries: [Data] = []
    for kv in response.kvs {
      let entry = DirectoryPath.entry(of: kv.key, below: prefix).name
      if entry != entries.last { entries.append(entry) }
    }
    let known = entries.map(Part.entry)
    var gap = gap
    let count = gap.count ?? Int(response.count)
    gap.count = count
    gap.receivedCount += response.kvs.count
    gap.ranges.move(past: response, reach: isKine ? Kine.reach : Int(Self.limitMax))
    if gap.ranges.isAtEnd {
      if !isLive { try EtcdError.checkComplete(gap.receivedCount, of: count) }
      return known
    }
    guard let last = response.kvs.last?.key else { return [.gap(gap)] }
    let (entry, isDirectory) = DirectoryPath.entry(of: last, below: prefix)
    guard isDirectory else {
      // Keys without anything below them tend to come in runs, which longer reads list fastest.
      gap.limit = min(gap.limit * 10, limitMax)
      gap.previous = entry
      return known + [.gap(gap)]
    }
    return known + rest(of: gap, after: entry, previous: entries.dropLast().last ?? gap.previous).map(Part.gap)
  }

  /// Splits the keys after a directory by the letter or digit at which its name differs from the previous entry, and by
  /// the digits at its end: directories are often numbered. Among many keys, the last two digits are split at once.
  private func rest(of gap: Gap, after entry: Data, previous: Data?) -> [Gap] {
    var rest: [Gap] = []
    var from = KeyRange.end(ofPrefix: entry)
    // For each request, kine's database goes through the rest of the directory. So one long read is the cheapest.
    if isKine, Self.isBefore(from, gap.end) {
      return [Gap(from: from, end: gap.end, limit: min(gap.limit * 10, limitMax))]
    }
    func add(upTo end: Data) {
      rest.append(Gap(from: from, end: end, limit: 2, previous: entry))
      from = end
    }
    let name = [UInt8](entry)
    let common = previous.map { zip($0, entry).prefix { $0 == $1 }.count } ?? prefix.count
    let number = name.indices.dropLast().reversed().prefix(Self.digitsMax).prefix { index in
      index >= prefix.count && (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(name[index])
    }
    for position in Set(number).union([common]).sorted(by: >) where position < name.count {
      let letter = name[position]
      for next in letter..<Self.lastLike(letter) {
        let end = Data(name[..<position] + [next + 1])
        if !Self.isBefore(end, gap.end) { break }
        add(upTo: end)
        guard position == number.dropFirst().first, gap.count ?? 0 > Self.manyKeys else { continue }
        for digit in "123456789".utf8 where Self.isBefore(end + [digit], gap.end) { add(upTo: end + [digit]) }
      }
    }
    if Self.isBefore(from, gap.end) { add(upTo: gap.end) }
    return rest
  }

  /// The last character of the same kind: 9, Z or z.
  private static func lastLike(_ letter: UInt8) -> UInt8 {
    switch letter {
    case UInt8(ascii: "0")...UInt8(ascii: "9"): UInt8(ascii: "9")
    case UInt8(ascii: "A")...UInt8(ascii: "Z"): UInt8(ascii: "Z")
    case UInt8(ascii: "a")...UInt8(ascii: "z"): UInt8(ascii: "z")
    default: letter
    }
  }

  private static func isBefore(_ key: Data, _ end: Data) -> Bool {
    if key == Data([0]) { return false }  // The end of all keys.
    return end == Data([0]) || key.lexicographicallyPrecedes(end)
  }
}
