import EtcdAPI

extension Etcd {
  /// Finds the last event between two revisions whose key is in `range` and passes `filter`.
  ///
  /// - Returns: the event's revision, or 0 if there is none; and whether the search had to skip compacted revisions.
  package func lastChange(
    in range: KeyRange, _ filter: KeyFilter, from first: Int64, through last: Int64
  ) async throws -> (revision: Int64, isPartial: Bool) {
    var start = first
    var lastMatch = Int64(0)
    while start <= last {
      let end = try await Replay(range: range, etcd: self, knownEvent: 0, last: last).run(from: start) {
        if filter.contains($0.kv.key) { lastMatch = $0.revision }
      }
      guard case .compacted(let revision) = end else { break }
      start = max(revision, start + 1)  // Continue at the oldest revision that is left, and always advance.
    }
    return (lastMatch, start != first)
  }
}
