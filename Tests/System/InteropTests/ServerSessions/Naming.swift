import TestSupport

/// Replaces text that differs between any two runs of a session: ports, times, sizes and random IDs. The IDs become ID-1,
/// ID-2 and so on, by their first appearance, so that repeated ones can still be recognized.
struct Naming {
  let servers: [RealEtcd]
  let folder: String

  /// The IDs that all twins have.
  private static let fixed = ["a2624dd56e655037": "CLUSTER", "58a88bf978398f80": "MEMBER"]

  func applied(to outcomes: [TerminalSession.Outcome]) -> [TerminalSession.Outcome] {
    var ids = Self.fixed
    return outcomes.map { outcome in
      var outcome = outcome
      outcome.stdout = name(steady(outcome.stdout), &ids)
      outcome.stderr = name(inOneOrder(steady(outcome.stderr)), &ids)
      return outcome
    }
  }

  private func steady(_ text: String) -> String {
    var text = Comparison.namingRelease(in: text.replacing(folder, with: "FOLDER"))
    for (number, server) in servers.enumerated() {
      text.replace("127.0.0.1:\(server.clientPort)", with: "127.0.0.1:CLIENT-\(number + 1)")
      text.replace("127.0.0.1:\(server.peerPort)", with: "127.0.0.1:PEER-\(number + 1)")
    }
    // The log of etcd's client.
    text.replace(/"ts":("[^"]*"|[0-9.]+)/, with: "\"ts\":T")
    text.replace(/0xc[0-9a-f]{9}\b/, with: "POINTER")
    text.replace(/"target":"[^"]*"/, with: "\"target\":T")
    // Durations.
    text.replace(/took = [0-9.]+(ns|µs|ms|s)/, with: "took = T")
    text.replace(/"took":("[^"]*"|\d+)/, with: "\"took\":T")
    text.replace(/"Took" : .*/, with: "\"Took\" : T")
    text.replace(/\b[0-9.]+(µs|ms|s) +\|/, with: "T |")
    text.replace(/remaining\(\d+s\)/, with: "remaining(T)")
    // A session waits for three renewals of a lease. The number of further ones depends on the machine's speed.
    text.replace(/(lease \w+ keepalived with TTL\(\d+\)\n)\1{3,}/, with: { String(repeating: "\($0.1)", count: 3) })
    // File sizes and log indexes, which depend on the implementation.
    text.replace(/"(dbSize|dbSizeInUse|raftIndex|raftAppliedIndex|totalSize)":\d+/, with: { "\"\($0.1)\":N" })
    text.replace(/(e, \d+), \d+, \d+,/, with: { "\($0.1), N, N," })
    text.replace(/"(DBSize|Size|RaftIndex|RaftAppliedIndex)" : \d+/, with: { "\"\($0.1)\" : N" })
    text.replace(/\b[0-9.]+ (B|kB|MB)\b/, with: "SIZE")
    // Some IDs are padded to 16 digits.
    text.replace(/\ +(?=[0-9a-f]{13,16}\b)/, with: " ")
    // The width of a table's columns depends on their contents.
    if text.contains(/\b(T|SIZE) \|/) {
      text.replace(/\ +/, with: " ")
      text.replace(/-+/, with: "-")
    }
    return text
  }

  /// Sorts consecutive lines of the client's log, because it logs from several threads.
  private func inOneOrder(_ text: String) -> String {
    func isLogged(_ line: Substring) -> Bool { line.hasPrefix(#"{"level":"#) }
    var lines = text.split(separator: "\n", omittingEmptySubsequences: false)
    var rest = lines.startIndex
    while let start = lines[rest...].firstIndex(where: isLogged) {
      rest = lines[start...].firstIndex { !isLogged($0) } ?? lines.endIndex
      lines[start..<rest].sort()
    }
    return lines.joined(separator: "\n")
  }

  private func name(_ text: String, _ ids: inout [String: String]) -> String {
    text.replacing(/\b([0-9a-f]{14,16}|\d{17,20})\b/) { match in
      let digits = String(match.0)
      // etcdctl prints IDs with up to 16 hexadecimal digits. In JSON, they are decimal, with 17 digits or more.
      let key = digits.count > 16 ? UInt64(digits).map { String($0, radix: 16) } ?? digits : digits
      if let known = ids[key] { return known }
      let name = "ID-\(ids.count + 1)"
      ids[key] = name
      return name
    }
  }
}
