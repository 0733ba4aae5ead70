import Essentials
import Keyspace

/// Key counts for a typed name and for similar names, used to detect a missing leading slash or a directory.
struct NameEvidence {
  private static let slash = Data([DirectoryPath.separator])

  let name: Data
  let isPrefix: Bool  // True if the command selects all keys that begin with the name.
  let mayLackSlash: Bool  // True if the name was typed at the top level without a leading slash.
  /// The number of keys in each of ``ranges``; nil where the user has no read permission.
  var counts: [Int64?] = []

  /// The ranges to count. The first two are the name as a key and as a directory.
  var ranges: [KeyRange] {
    var all = [KeyRange(key: name), KeyRange(prefix: DirectoryPath.prefix(of: name))]
    if isPrefix { all.append(KeyRange(prefix: name)) }
    guard mayLackSlash else { return all }
    for variant in [Self.slash + name, outermost, Self.slash + outermost] {
      all += ranges(of: variant).filter { !all.contains($0) }
    }
    return all
  }

  func count(in range: KeyRange) -> Int64? { ranges.firstIndex(of: range).flatMap { counts[$0] } }

  /// True if the name exists only with a leading slash. If it exists in neither form, its outermost directory decides.
  var lacksLeadingSlash: Bool {
    guard mayLackSlash, !exists(name) else { return false }
    return exists(Self.slash + name) || (exists(Self.slash + outermost) && !exists(outermost))
  }

  /// True if the name is a directory but not a key, or if the user may read only the directory.
  var isOnlyDirectory: Bool {
    guard let directoryCount = count(in: KeyRange(prefix: DirectoryPath.prefix(of: name))) else { return false }
    guard let exactCount = count(in: KeyRange(key: name)) else { return true }
    return exactCount == 0 && directoryCount > 0
  }

  /// True if keys begin with the name, but no key or directory has exactly that name.
  var isOnlyPrefix: Bool {
    let keyAndDirectoryCounts = counts.prefix(2)
    return keyAndDirectoryCounts.allSatisfy { $0 == 0 } && (count(in: KeyRange(prefix: name)) ?? 0) > 0
  }

  private var outermost: Data { DirectoryPath.entry(of: name, below: Data()).name }  // `app/` for `app/db/port`.

  private func exists(_ name: Data) -> Bool { ranges(of: name).contains { (count(in: $0) ?? 0) > 0 } }

  private func ranges(of name: Data) -> [KeyRange] {
    if isPrefix || name.last == DirectoryPath.separator { return [KeyRange(prefix: name)] }
    return [KeyRange(key: name), KeyRange(prefix: DirectoryPath.prefix(of: name))]
  }
}
