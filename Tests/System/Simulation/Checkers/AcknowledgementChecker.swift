/// Checks that every acknowledged write is in the members' history, at the revision its client was told, and that no
/// write is there whose client was told it had no effect.
enum AcknowledgementChecker {
  static func check(_ history: [Operation], against revisionHistory: RevisionHistory) throws(Violation) {
    let revisions = revisionHistory.revisionsOfValues
    for operation in history {
      if operation.isRejected, let found = operation.request.valuesPut.compactMap({ revisions[$0] }).first {
        throw Violation("a refused request has no effect", "revision \(found) contains \(operation)")
      }
      guard let revision = operation.revisionMade, let answer = operation.end?.answer else { continue }
      for case .put(_, let value) in answer.isThen ? operation.request.then : operation.request.otherwise {
        let found = revisions[value]
        if found == revision { continue }
        throw Violation(
          "no acknowledged write is lost", "\(found.map { "at revision \($0)" } ?? "not found"): \(operation)")
      }
    }
  }
}
