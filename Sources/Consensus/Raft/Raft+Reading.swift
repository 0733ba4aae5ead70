import Essentials
import EtcdAPI

/// Identifies a read; chosen by the caller, never empty.
public typealias ReadContext = Data

/// A read that may be answered once the state has applied `index` (thesis, 6.4).
public struct ReadState: Sendable, Equatable {
  public var context: ReadContext
  public var index: UInt64
}

/// Reads that wait for a quorum to confirm that this member still leads.
///
/// Reads are numbered in order of arrival. A heartbeat carries the number of the last waiting read, and its response
/// confirms all reads up to that number.
struct ReadQueue: Sendable {
  struct Read: Sendable {
    var context: ReadContext
    var from: UInt64
    /// The commit index when the read arrived.
    var index: UInt64
  }

  private var waiting: [Read] = []
  private var confirmedCount: UInt64 = 0
  /// Reads that arrived before this leader had committed an entry of its own term.
  private(set) var early: [(context: ReadContext, from: UInt64)] = []
  /// Whether no heartbeat has been sent since the last read arrived.
  private(set) var needsHeartbeat = false

  mutating func append(_ read: Read) {
    waiting.append(read)
    needsHeartbeat = true
  }

  mutating func appendEarly(_ context: ReadContext, from: UInt64) { early.append((context, from)) }

  mutating func takeEarly() -> [(context: ReadContext, from: UInt64)] {
    defer { early = [] }
    return early
  }

  /// Begins a round of heartbeats.
  /// - Returns: the number of the last waiting read; nil if none waits.
  mutating func beginRound() -> UInt64? {
    needsHeartbeat = false
    return waiting.isEmpty ? nil : confirmedCount + UInt64(waiting.count)
  }

  /// - Returns: the reads that are confirmed now that a quorum has responded up to a number.
  mutating func confirm(upTo number: UInt64) -> ArraySlice<Read> {
    guard number > confirmedCount, !waiting.isEmpty else { return [] }
    let count = min(Int(clamping: number - confirmedCount), waiting.count)
    defer { waiting.removeFirst(count) }
    confirmedCount += UInt64(count)
    return waiting[..<count]
  }
}

extension Raft {
  /// Asks for the index that the state must have applied to answer a linearizable read. The answer comes in
  /// ``Ready/reads``. If the leader fails first, no answer comes.
  public mutating func read(_ context: ReadContext) throws(ProposalError) {
    precondition(!context.isEmpty)
    if role == .leader { return handle(read: context, from: id) }
    guard leader != 0 else { throw .noLeader }
    var message = RaftMessage()
    message.type = .msgReadIndex
    message.from = id
    var entry = RaftEntry()
    entry.data = context
    message.entries = [entry]
    forward(message)
  }

  mutating func handle(readIndex message: RaftMessage) {
    guard let context = message.entries.first?.data, !context.isEmpty else { return }
    if role == .leader { return handle(read: context, from: message.from) }
    if leader != 0, leader != message.from { forward(message) }
  }

  mutating func handle(readIndexResponse message: RaftMessage) {
    guard let context = message.entries.first?.data else { return }
    outgoing.reads.append(ReadState(context: context, index: message.index))
  }

  private mutating func handle(read context: ReadContext, from member: UInt64) {
    guard hasCommittedInTerm else { return reads.appendEarly(context, from: member) }
    let read = ReadQueue.Read(context: context, from: member, index: log.committed)
    if settings.readsByLease { return answer(read) }
    reads.append(read)
    answerConfirmedReads()
  }

  /// Handles the reads that waited for this leader's first commit.
  mutating func handleEarlyReads() {
    guard !reads.early.isEmpty, hasCommittedInTerm else { return }
    for (context, member) in reads.takeEarly() { handle(read: context, from: member) }
  }

  mutating func answerConfirmedReads() {
    let number = configuration.voters.reachedByQuorum { voter in
      if voter == id { return .max }  // The leader itself confirms every read.
      guard let position = position(of: voter) else { return 0 }
      return progress[position].confirmedRead
    }
    for read in reads.confirm(upTo: number) { answer(read) }
  }

  private mutating func answer(_ read: ReadQueue.Read) {
    if read.from == id { return outgoing.reads.append(ReadState(context: read.context, index: read.index)) }
    var entry = RaftEntry()
    entry.data = read.context
    send(.msgReadIndexResp, to: read.from) {
      $0.index = read.index
      $0.entries = [entry]
    }
  }
}

extension Data {
  /// Encodes a read's number as the context of a heartbeat: eight bytes, little-endian.
  init(readNumber: UInt64) {
    self = Swift.withUnsafeBytes(of: readNumber.littleEndian) { Data($0) }
  }

  /// The number in a heartbeat's context; nil if it carries none.
  var readNumber: UInt64? {
    count == 8 ? reversed().reduce(0) { $0 << 8 | UInt64($1) } : nil
  }
}
