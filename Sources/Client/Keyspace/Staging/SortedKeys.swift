import Essentials

/// A set of keys in order. They are kept in short runs, so that an insertion moves few of them.
struct SortedKeys: Sendable {
  private static let runLengthMax = 512
  /// No run is empty.
  private var runs: [[Data]] = []

  var isEmpty: Bool { runs.isEmpty }
  var all: some Collection<Data> { runs.joined() }

  subscript(range: KeyRange) -> [Data] {
    guard !isEmpty else { return [] }
    var (run, offset) = position(of: range.key)
    var found: [Data] = []
    while run < runs.count {
      let matches = runs[run][offset...].prefix(while: range.contains)
      found += matches
      if matches.endIndex < runs[run].count { break }
      run += 1
      offset = 0
    }
    return found
  }

  /// - Precondition: the key isn't in the set.
  mutating func insert(_ key: Data) {
    guard !isEmpty else { return runs = [[key]] }
    let (run, offset) = position(of: key)
    runs[run].insert(key, at: offset)
    if runs[run].count > Self.runLengthMax {
      runs.replaceSubrange(run...run, with: runs[run].chunks(of: Self.runLengthMax / 2 + 1))
    }
  }

  /// - Precondition: the key is in the set.
  mutating func remove(_ key: Data) {
    let (run, offset) = position(of: key)
    runs[run].remove(at: offset)
    if runs[run].isEmpty { runs.remove(at: run) }
  }

  /// The position of a key, or where it belongs.
  private func position(of key: Data) -> (run: Int, offset: Int) {
    let run = runs.dropLast().leadingCount { $0.last!.lexicographicallyPrecedes(key) }
    return (run, runs[run].leadingCount { $0.lexicographicallyPrecedes(key) })
  }
}
