import EtcdAPI
import Testing

@testable import Simulation

/// Each checker detects the violations it is meant for.
@Suite struct CheckerTests {
  private static func put(_ value: Int, at revision: Int64, key: Int = 0) -> Write {
    Write(
      revision: revision, key: key,
      item: Item(key: key, value: value, created: revision, modified: revision, version: 1))
  }

  private static func revisionHistory(_ writes: [Write]) throws -> RevisionHistory {
    var revisionHistory = RevisionHistory()
    var next: Int64 = 2
    try revisionHistory.add(writes, from: &next, by: "node-1")
    return revisionHistory
  }

  @Test func `Different or missing writes on a member are detected`() throws {
    var revisionHistory = try Self.revisionHistory([Self.put(1, at: 2), Self.put(2, at: 3)])
    var next: Int64 = 2
    try revisionHistory.add([Self.put(1, at: 2)], from: &next, by: "node-2")
    #expect(throws: Violation.self) { try revisionHistory.add([Self.put(9, at: 3)], from: &next, by: "node-2") }
    next = 2
    #expect(throws: Violation.self) { try revisionHistory.add([Self.put(2, at: 3)], from: &next, by: "node-2") }
  }

  @Test func `The loss of an acknowledged write is detected`() throws {
    let revisionHistory = try Self.revisionHistory([Self.put(1, at: 2), Self.put(2, at: 3)])
    func check(_ value: Int, at revision: Int64) throws {
      let operation = Operation(
        request: Request(then: [.put(0, value: value)]), called: .zero,
        end: .init(returned: .zero, answer: Answer(revision: revision, found: [[]])))
      try AcknowledgementChecker.check([operation], against: revisionHistory)
    }
    try check(2, at: 3)
    #expect(throws: Violation.self) { try check(2, at: 2) }
    #expect(throws: Violation.self) { try check(3, at: 3) }
  }

  @Test
  func `A serializable read may be outdated, but returns a state that existed, and never an older one than before`()
    throws
  {
    let revisionHistory = try Self.revisionHistory([Self.put(1, at: 2), Self.put(2, at: 3)])
    let (old, new) = (Self.put(1, at: 2).item!, Self.put(2, at: 3).item!)
    func read(_ revision: Int64, _ found: [Item]) throws {
      var checker = SnapshotReadChecker()
      let read = checker.begin(of: "node-1/1", keys: 0..<1, at: 0)
      try checker.end(read, Answer(revision: revision, found: [found]))
      try checker.check(against: revisionHistory)
    }
    try read(1, [])
    try read(2, [old])
    try read(3, [new])
    #expect(throws: Violation.self) { try read(2, [new]) }
    #expect(throws: Violation.self) { try read(4, [new]) }

    var checker = SnapshotReadChecker()
    let early = checker.begin(of: "node-1/1", keys: 0..<1, at: 0)
    try checker.end(checker.begin(of: "node-1/1", keys: 0..<1, at: 0), Answer(revision: 3, found: [[new]]))
    try checker.end(early, Answer(revision: 2, found: [[old]]))
    let late = checker.begin(of: "node-1/1", keys: 0..<1, at: 0)
    #expect(throws: Violation.self) { try checker.end(late, Answer(revision: 2, found: [[old]])) }
  }

  @Test func `Missing, repeated and wrong writes in a watch are detected`() throws {
    let writes = [Self.put(1, at: 2), Self.put(2, at: 3, key: 1), Self.put(3, at: 4)]
    let revisionHistory = try Self.revisionHistory(writes)
    func check(_ received: [Write], through revision: Int64 = 4) throws {
      let part = Watcher.Part(from: 2, through: revision, writes: received)
      try WatchChecker.check([part], of: 0..<1, against: revisionHistory)
    }
    try check([writes[0], writes[2]])
    try check([writes[0]], through: 3)
    #expect(throws: Violation.self) { try check([writes[2]]) }
    #expect(throws: Violation.self) { try check([writes[0], writes[0], writes[2]]) }
    #expect(throws: Violation.self) { try check([writes[2], writes[0]]) }
    #expect(throws: Violation.self) { try check([writes[0], writes[2]], through: 5) }
  }

  private static func append(
    _ leader: UInt64, term: UInt64, after index: UInt64, of previous: UInt64, _ entries: [(UInt64, String)] = [],
    commit: UInt64
  ) -> RaftMessage {
    var message = RaftMessage()
    message.type = .msgApp
    message.from = leader
    message.term = term
    message.index = index
    message.logTerm = previous
    message.commit = commit
    message.entries = entries.enumerated().map { offset, entry in
      var message = RaftEntry()
      message.index = index + 1 + UInt64(offset)
      message.term = entry.0
      message.data.append(contentsOf: entry.1.utf8)
      return message
    }
    return message
  }

  @Test func `Two leaders in one term are detected`() throws {
    var checker = LeadershipChecker()
    try checker.observe(Self.append(1, term: 2, after: 0, of: 0, commit: 0))
    try checker.observe(Self.append(2, term: 3, after: 0, of: 0, commit: 0))
    try checker.observe(Self.append(1, term: 2, after: 0, of: 0, commit: 0))
    #expect(throws: Violation.self) { try checker.observe(Self.append(1, term: 3, after: 0, of: 0, commit: 0)) }
  }

  @Test func `A leader that commits without an entry of its own term is detected`() throws {
    var checker = LogChecker()
    try checker.observe(Self.append(1, term: 2, after: 0, of: 0, [(2, "a"), (2, "b")], commit: 0))
    try checker.observe(Self.append(2, term: 3, after: 0, of: 0, [(2, "a"), (2, "b"), (3, "")], commit: 0))
    var other = checker
    try checker.observe(Self.append(2, term: 3, after: 3, of: 3, commit: 3))
    #expect(throws: Violation.self) { try other.observe(Self.append(2, term: 3, after: 3, of: 3, commit: 2)) }
  }

  @Test func `Only the member that wrote entries alone may have committed them unannounced`() throws {
    var checker = LogChecker()
    try checker.observe(Self.append(1, term: 3, after: 0, of: 0, [(2, "a"), (2, "b")], commit: 1))
    #expect(throws: Violation.self) { try checker.observe(Self.append(2, term: 4, after: 2, of: 2, commit: 2)) }
  }

  @Test func `A leader without a committed entry and a changed entry are detected`() throws {
    var checker = LogChecker()
    try checker.observe(Self.append(1, term: 2, after: 0, of: 0, [(2, "a"), (2, "b")], commit: 1))
    // Uncommitted entries may be replaced, and the earlier leader may not know that yet.
    try checker.observe(Self.append(2, term: 3, after: 1, of: 2, [(3, "c")], commit: 2))
    try checker.observe(Self.append(1, term: 2, after: 0, of: 0, [(2, "a"), (2, "b")], commit: 1))
    var other = checker
    #expect(throws: Violation.self) {
      try other.observe(Self.append(1, term: 4, after: 1, of: 2, [(2, "b")], commit: 1))
    }
    #expect(throws: Violation.self) {
      try checker.observe(Self.append(1, term: 2, after: 0, of: 0, [(2, "x")], commit: 1))
    }
  }
}
