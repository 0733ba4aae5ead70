/// Checks that a watch gets every write to its keys once and in order, and no others.
enum WatchChecker {
  static func check(_ parts: [Watcher.Part], of keys: Range<Int>, against revisionHistory: RevisionHistory)
    throws(Violation)
  {
    for part in parts where part.from <= part.through {
      guard part.through <= revisionHistory.revision else {
        throw violation(keys, "it reported revision \(part.through), but the last is \(revisionHistory.revision)")
      }
      let writes = revisionHistory.writes(to: keys, in: part.from...part.through)
      if writes == part.writes { continue }
      if let (expected, received) = zip(writes, part.writes).first(where: { $0 != $1 }) {
        throw violation(keys, "it got \(received) instead of \(expected)")
      }
      throw violation(
        keys, "it got \(part.writes.count) of \(writes.count) writes in \(part.from)…\(part.through)")
    }
  }

  private static func violation(_ keys: Range<Int>, _ evidence: String) -> Violation {
    Violation("watches get every write once and in order", "a watch of keys \(keys): \(evidence)")
  }
}
