import ShellTerminal

/// The browser's list of leases, with the details of those that have been on the screen.
struct LeaseTable: Sendable, Equatable {
  /// The lease IDs; nil until they have been read.
  var leases: [Int64]?
  var facts: [Int64: LeaseFacts] = [:]
  var cursor = ListCursor()

  var selected: Int64? { leases.flatMap { $0.indices.contains(cursor.row) ? $0[cursor.row] : nil } }

  /// The leases on the screen whose facts are missing or old.
  func outdated(height: Int, at now: Duration) -> [Int64] {
    guard let leases else { return [] }
    return leases[cursor.visible(count: leases.count, height: height)].filter { facts[$0]?.isOld(at: now) ?? true }
  }
}
