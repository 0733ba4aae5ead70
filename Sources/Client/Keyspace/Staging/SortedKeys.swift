import Essentials

/// A set of keys in order. They are kept in short runs, so that an insertion moves few of them.
package struct SortedKeys: Sendable {
  private static let runLengthMax = 512
  /// No run is empty.
  private var runs: [[Data]] = []

  package init(_ keys: some Sequence<Data> = [Data]()) { for key in keys { insert(key) } }

  package var isEmpty: Bool { runs.isEmpty }
  var all: some Collection<Data> { runs.joined() }

  subscript(range: KeyRange) -> [Data] { Array(slices(in: range).joined()) }

  func count(in range: KeyRange) -> Int { slices(in: range).reduce(0) { $0 + $1.count } }

  package func first(in range: KeyRange) -> Data? {
    guard !isEmpty else { return nil }
    let (run, offset) = position(of: range.key)
    return runs[run][offset...].first.flatMap { range.contains($0) ? $0 : nil }
  }

  /// The keys in a range, without copying them.
  func slices(in range: KeyRange) -> [ArraySlice<Data>] {
    guard !isEmpty else { return [] }
    var (run, offset) = position(of: range.key)
    var found: [ArraySlice<Data>] = []
    while run < runs.count {
      let rest = runs[run][offset...]
      let count = rest.last.map(range.contains) == true ? rest.count : rest.leadingCount(where: range.contains)
      found.append(rest.prefix(count))
      if count < rest.count { break }
      run += 1
      offset = 0
    }
    return found
  }

  mutating func insert(_ key: Data) {
    guard !isEmpty else { return runs = [[key]] }
    let (run, offset) = position(of: key)
    if runs[run][offset...].first == key { return }
    runs[run].insert(key, at: offset)
    if runs[run].count > Self.runLengthMax {
      runs.replaceSubrange(run...run, with: runs[run].chunks(of: Self.runLengthMax / 2 + 1))
    }
  }

  mutating func remove(_ key: Data) {
    guard !isEmpty else { return }
    let (run, offset) = position(of: key)
    guard runs[run][offset...].first == key else { return }
    runs[run].remove(at: offset)
    if runs[run].isEmpty { runs.remove(at: run) }
  }

  /// The position of a key, or where it belongs.
  private func position(of key: Data) -> (run: Int, offset: Int) {
    let run = runs.dropLast().leadingCount { $0.last!.lexicographicallyPrecedes(key) }
    return (run, runs[run].leadingCount { $0.lexicographicallyPrecedes(key) })
  }
}
