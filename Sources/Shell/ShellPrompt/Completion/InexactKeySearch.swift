import Essentials
import EtcdAPI
import Keyspace

/// Finds keys for a path that no key starts with, by matching one segment at a time.
///
///     /config/prod/us    /config/prod/UserService/
///     /c/p/bil           /config/prod/billing
///
/// etcd can search only by prefix, so other matches require listing a directory. Two limits bound that work.
struct InexactKeySearch {
  static let keyLimit: Int64 = 5000
  static let roundTripLimit = 40
  private static let separator = DirectoryPath.separator

  private struct Entry {
    var key: [UInt8]
    /// The last segment, without slashes.
    var name: [UInt8]

    var isDirectory: Bool { key.last == separator }
  }

  private let etcd: any Etcd
  private let revision: Int64
  private var isSerializable: Bool
  private var roundTripCount = 0
  private(set) var keyCount: Int64 = 0
  /// True if a limit was reached, so that matches may be missing.
  private(set) var hasStopped = false

  init(on etcd: any Etcd, at revision: Int64, isSerializable: Bool) {
    self.etcd = etcd
    self.revision = revision
    self.isSerializable = isSerializable
  }

  /// Returns the matching keys, and directories with their slash, in key order. `path` is relative to `base`.
  mutating func find(_ path: [UInt8], in base: [UInt8], directoriesOnly: Bool) async throws(EtcdError) -> [[UInt8]] {
    var segments = path.split(separator: Self.separator, omittingEmptySubsequences: false).map { Array($0) }
    let last = segments.removeLast()
    // Try the directory exactly as typed first, because usually only the last segment is inexact.
    let siblings = try await entries(in: [base + path.dropLast(last.count)])
    if !siblings.isEmpty || segments.isEmpty {
      return Self.best(of: siblings, for: last, directoriesOnly: directoriesOnly).map(\.key)
    }
    var directories = [base]
    for segment in segments {
      let matches = try await match(segment, in: directories, directoriesOnly: true)
      // A complete name is not an abbreviation: `prod/` must not lead to `production/` if both exist.
      let exact = matches.filter { $0.name == segment }
      directories = (exact.isEmpty ? matches : exact).map(\.key)
    }
    if last.isEmpty { return directories }
    return try await match(last, in: directories, directoriesOnly: directoriesOnly).map(\.key)
  }

  private mutating func match(
    _ segment: [UInt8], in directories: [[UInt8]], directoriesOnly: Bool
  ) async throws(EtcdError) -> [Entry] {
    let prefixed = try await entries(in: directories, startingWith: segment)
    let matches = Self.best(of: prefixed, for: segment, directoriesOnly: directoriesOnly)
    if !matches.isEmpty { return matches }
    return Self.best(of: try await entries(in: directories), for: segment, directoriesOnly: directoriesOnly)
  }

  private static func best(of entries: [Entry], for segment: [UInt8], directoriesOnly: Bool) -> [Entry] {
    NameMatcher.best(of: entries.filter { $0.isDirectory || !directoriesOnly }, for: segment, name: \.name)
  }

  private mutating func entries(
    in directories: [[UInt8]], startingWith prefix: [UInt8] = []
  ) async throws(EtcdError) -> [Entry] {
    var entries: [Entry] = []
    for directory in directories {
      for key in try await list(directory + prefix) {
        entries.append(Entry(key: key, name: key.dropFirst(directory.count).filter { $0 != Self.separator }))
      }
    }
    return entries
  }

  private mutating func list(_ prefix: [UInt8]) async throws(EtcdError) -> [[UInt8]] {
    var lister = DirectoryLister(below: Data(prefix), on: etcd, at: revision, isSerializable: isSerializable)
    defer { keyCount += lister.keyCount }
    var keys: [[UInt8]] = []
    do throws(EtcdError) {
      while lister.frontier != nil {
        let keysLeft = Self.keyLimit - keyCount - lister.keyCount
        guard keysLeft > 0, roundTripCount < Self.roundTripLimit, !Task.isCancelled else {
          hasStopped = true
          break
        }
        roundTripCount += 1
        keys += try await lister.read(keyLimit: keysLeft).map { [UInt8]($0) }
      }
    } catch {
      // Treat a denial as no match, because an abbreviated path is usually outside a restricted user's ranges.
      if error.code == .permissionDenied { return [] }
      guard !isSerializable, error.is(.notSupportedForLearner) else { throw error }
      isSerializable = true  // A learner serves only serializable reads.
      return try await list(prefix)
    }
    return keys.sorted { $0.lexicographicallyPrecedes($1) }
  }
}
