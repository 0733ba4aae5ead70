import EtcdAPI
import Testing
import WAL

@testable import EtcdServer

@Suite("The entries of a log after a checkpoint at index 5") struct LogHistoryTests {
  private func entries(_ records: [LogRecord], checkpointTerm: UInt64) throws -> [[UInt64]] {
    var history = LogHistory(after: LogPosition(index: 5, term: checkpointTerm), folder: "a test's log")
    for record in records { try history.add(record) }
    return history.entries.map { [$0.index, $0.term] }
  }

  private func entries(_ indices: ClosedRange<UInt64>, term: UInt64) -> [LogRecord] {
    indices.map { index in
      RaftEntry.with {
        $0.index = index; $0.term = term
      }.logRecord
    }
  }

  private func snapshot(term: UInt64) throws -> LogRecord {
    let snapshot = LogSnapshot.with {
      $0.index = 5; $0.term = term
    }
    return LogRecord(.snapshot, try snapshot.serializedBytes())
  }

  @Test("Includes the entries with a higher index")
  func following() throws {
    #expect(try entries(entries(1...7, term: 1), checkpointTerm: 1) == [[6, 1], [7, 1]])
    #expect(try entries(entries(1...7, term: 1) + [snapshot(term: 1)], checkpointTerm: 1) == [[6, 1], [7, 1]])
  }

  @Test("Excludes entries that a later leader has overwritten")
  func overwritten() throws {
    #expect(try entries(entries(1...9, term: 1) + entries(4...5, term: 2), checkpointTerm: 2) == [])
    #expect(try entries(entries(1...9, term: 1) + entries(4...6, term: 2), checkpointTerm: 2) == [[6, 2]])
  }

  @Test("Without a checkpoint, an empty snapshot record replaces no entries")
  func emptySnapshot() throws {
    var history = LogHistory(after: LogPosition(), folder: "a test's log")
    for record in entries(1...3, term: 1) + [LogRecord(.snapshot, [UInt8]())] { try history.add(record) }
    #expect(history.entries.count == 3)
  }

  @Test("Refuses a log whose later snapshot is missing")
  func missingSnapshot() throws {
    var history = LogHistory(after: LogPosition(index: 5, term: 1), folder: "a test's log")
    for record in entries(1...7, term: 1) { try history.add(record) }
    let (snapshot, state) = (
      LogSnapshot.with { ($0.index, $0.term) = (9, 2) }, RaftHardState.with { ($0.term, $0.commit) = (2, 9) }
    )
    try history.add(LogRecord(.snapshot, try snapshot.serializedBytes()))
    try history.add(LogRecord(.state, try state.serializedBytes()))
    let error = #expect(throws: EtcdError.self) { try history.finish() }
    #expect(error?.cause == "the WAL continues from a snapshot at entry 9, but that snapshot is missing")
  }

  @Test("GHSA-m332-53r6-2w93, CVE-2020-15112: an entry far after the others is refused")
  func distantEntry() throws {
    for index in [8, 1 << 40, 1 << 63, .max] as [UInt64] {
      let entry = RaftEntry.with { ($0.index, $0.term) = (index, 1) }.logRecord
      #expect(throws: InvalidRecord.self) { try entries([entry], checkpointTerm: 1) }
      #expect(throws: InvalidRecord.self) { try entries(entries(1...6, term: 1) + [entry], checkpointTerm: 1) }
    }
  }

  @Test("Excludes entries from before the checkpoint was received from a leader")
  func received() throws {
    #expect(try entries(entries(1...9, term: 1) + [snapshot(term: 2)], checkpointTerm: 2) == [])
    let goingOn = try entries(1...9, term: 1) + [snapshot(term: 2)] + entries(6...6, term: 3)
    #expect(try entries(goingOn, checkpointTerm: 2) == [[6, 3]])
  }
}
