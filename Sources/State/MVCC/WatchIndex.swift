import Essentials

/// Finds the watches that match a key. The cost of a write doesn't depend on the number of watches on other keys:
///
///     one key         looked up by the key
///     a prefix        looked up by the key's prefixes, of the lengths in use
///     other ranges    compared one by one; these are rare
struct WatchIndex: Sendable {
  // The lists of IDs are ascending.
  private var byKey: [[UInt8]: [WatchTable.ID]] = [:]
  private var byPrefix: [[UInt8]: [WatchTable.ID]] = [:]
  /// The number of distinct prefixes of each length.
  private var prefixLengths: [Int: Int] = [:]
  private var byRange: [KeyRange: [WatchTable.ID]] = [:]

  var isEmpty: Bool { byKey.isEmpty && byPrefix.isEmpty && byRange.isEmpty }

  mutating func insert(_ id: WatchTable.ID, _ range: KeyRange) {
    if range.end == .single {
      Self.insert(id, into: &byKey[range.start, default: []])
    } else if range.isPrefix {
      if byPrefix[range.start] == nil { prefixLengths[range.start.count, default: 0] += 1 }
      Self.insert(id, into: &byPrefix[range.start, default: []])
    } else {
      Self.insert(id, into: &byRange[range, default: []])
    }
  }

  mutating func remove(_ id: WatchTable.ID, _ range: KeyRange) {
    if range.end == .single {
      Self.remove(id, from: &byKey[range.start])
    } else if range.isPrefix {
      Self.remove(id, from: &byPrefix[range.start])
      if byPrefix[range.start] == nil {
        prefixLengths[range.start.count]! -= 1
        if prefixLengths[range.start.count] == 0 { prefixLengths[range.start.count] = nil }
      }
    } else {
      Self.remove(id, from: &byRange[range])
    }
  }

  private static func insert(_ id: WatchTable.ID, into ids: inout [WatchTable.ID]) {
    ids.insert(id, at: position(of: id, in: ids))
  }

  private static func remove(_ id: WatchTable.ID, from ids: inout [WatchTable.ID]?) {
    if ids!.count == 1 { ids = nil } else { ids!.remove(at: position(of: id, in: ids!)) }
  }

  /// The index of the first element of `ids` that is at least `id`.
  private static func position(of id: WatchTable.ID, in ids: [WatchTable.ID]) -> Int {
    ids.leadingCount { $0 < id }
  }

  /// The watches whose ranges contain the key, with one group for each range.
  func groups(matching record: Record) -> [[WatchTable.ID]] {
    record.withKey { key in
      var found = byRange.compactMap { range, ids in range.contains(key) ? ids : nil }
      if !byKey.isEmpty, let ids = byKey[Array(key)] { found.append(ids) }
      for length in prefixLengths.keys where length <= key.count {
        if let ids = byPrefix[Array(key[..<length])] { found.append(ids) }
      }
      return found
    }
  }
}

extension KeyRange {
  /// Whether the range contains all keys with its start as prefix, and no others.
  fileprivate var isPrefix: Bool {
    // A prefix's range end is the prefix without its trailing 0xff bytes, with the last byte incremented.
    guard case .below(let end) = end, let last = start.lastIndex(where: { $0 != 0xff }) else { return false }
    return end.count == last + 1 && end[last] == start[last] + 1 && end[..<last] == start[..<last]
  }
}
