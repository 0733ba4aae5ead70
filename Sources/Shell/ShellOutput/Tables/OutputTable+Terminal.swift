extension OutputTable {
  private static let layout = TableLayout(
    [
      "endpoint": .address(.essential), "health": .essential, "error": .essential, "errors": .essential,
      "Name": .memberName, "Peer Addrs": .address(.normal), "Client Addrs": .address(.high), "Is Learner": .low,
      "is leader": .high, "db size": .high, "is learner": .low, "raft applied index": .low, "storage version": .low,
      "percentage not in use": .low, "downgrade target version": .low, "downgrade enabled": .low,
    ], sortedBy: "endpoint")

  /// One of etcdctl's tables, with column priorities and with its errors marked.
  var forTerminal: Records {
    func field(_ heading: String, _ text: String) -> Records.Field {
      switch (heading, text) {
      case ("error", _), ("errors", _), ("health", "false"): .problem(text)
      default: .text(text)
      }
    }
    return Records(headings, rows: rows.map { zip(headings, $0).map(field) }).laidOut(Self.layout)
  }
}
