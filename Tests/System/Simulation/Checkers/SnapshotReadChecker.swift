/// Checks that a serializable read returns a complete state that existed, and that a process never returns an older
/// state than before.
///
///     a serializable read    the state at the revision in its response
///     a read of revision 7   the state at revision 7
struct SnapshotReadChecker {
  /// A read without a response yet.
  struct Read: Sendable {
    /// The process that answers. The next process of the same node may have applied less of the log at first.
    var process: String
    var keys: Range<Int>
    /// The requested revision; 0 for the process's latest.
    var revision: Int64
    /// The last revision that the process had returned when the read began.
    var oldest: Int64
  }

  private static let guarantee = "a serializable read returns a state that existed"

  private var answered: [(read: Read, found: [Item])] = []
  /// The last revision that each process returned.
  private var revisions: [String: Int64] = [:]

  func begin(of process: String, keys: Range<Int>, at revision: Int64) -> Read {
    Read(process: process, keys: keys, revision: revision, oldest: revisions[process] ?? 1)
  }

  mutating func end(_ read: Read, _ answer: Answer) throws(Violation) {
    var read = read
    if read.revision == 0 {
      read.revision = answer.revision
      if read.revision < read.oldest {
        throw Violation(Self.guarantee, "\(read.process) returned revision \(read.revision) after \(read.oldest)")
      }
      revisions[read.process] = max(read.revision, revisions[read.process] ?? 1)
    }
    answered.append((read, answer.found[0]))
  }

  func check(against revisionHistory: RevisionHistory) throws(Violation) {
    for (read, found) in answered {
      guard let expected = revisionHistory.state(at: read.revision)?[read.keys] else {
        throw Violation(Self.guarantee, "\(read.process) returned revision \(read.revision), which never existed")
      }
      if found != expected {
        throw Violation(
          Self.guarantee, "\(read.process) returned \(found) at revision \(read.revision) instead of \(expected)")
      }
    }
  }
}
