/// The writes at each revision, as the members report them. The first report of a revision is recorded, and all others
/// must be equal to it, because members apply the same log in the same order.
///
///     revision      2      3      4
///     node-1     put k1  del k1  put k3      |
///     node-2     put k1  del k1  put k2 !!   |  differs
struct RevisionHistory {
  /// From revision 2 on.
  private var writes: [[Write]] = []
  /// The keys at each revision, from 1 on.
  private(set) var states = [Keyspace()]

  /// The last revision reported by any member.
  var revision: Int64 { Int64(states.count) }

  /// Adds writes reported by a member.
  /// - Parameters:
  ///   - reported: complete revisions, in order.
  ///   - next: the first revision that this member hasn't reported yet.
  mutating func add(_ reported: [Write], from next: inout Int64, by member: String) throws(Violation) {
    var rest = reported[...]
    while let revision = rest.first?.revision {
      guard revision == next else {
        throw Violation(
          "members report every write once and in order", "\(member) reports \(revision) instead of \(next)")
      }
      let single = Array(rest.prefix { $0.revision == revision })
      rest = rest.dropFirst(single.count)
      try add(single, at: revision, by: member)
      next += 1
    }
  }

  private mutating func add(_ single: [Write], at revision: Int64, by member: String) throws(Violation) {
    if revision > self.revision {
      precondition(revision == self.revision + 1, "a revision was compacted before any member reported it")
      writes.append(single)
      states.append(states[states.count - 1].applying(single))
    } else if case let known = writes[Int(revision) - 2], known != single {
      throw Violation("members apply the same log", "at revision \(revision) \(member) has \(single), others \(known)")
    }
  }

  /// The keys at a revision; nil if there was no such revision.
  func state(at revision: Int64) -> Keyspace? {
    revision >= 1 && revision <= self.revision ? states[Int(revision) - 1] : nil
  }

  func writes(to keys: Range<Int>, in revisions: ClosedRange<Int64>) -> [Write] {
    writes[Int(revisions.lowerBound) - 2...Int(revisions.upperBound) - 2].joined().filter { keys.contains($0.key) }
  }

  /// The revision at which each value was written.
  var revisionsOfValues: [Int: Int64] {
    var revisions: [Int: Int64] = [:]
    for write in writes.joined() { if let item = write.item { revisions[item.value] = write.revision } }
    return revisions
  }
}
