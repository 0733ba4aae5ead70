import Essentials
import Raft

/// Reads that wait until the state is recent enough.
///
///     unasked  --ask-->  asked [context: readers]  --confirm-->  confirmed [index: readers]  --applied-->  answered
///
/// The leader's response to a read-index request also confirms the readers of all earlier requests. A retry is
/// therefore just a new request, and a late response to the original request still counts.
struct PendingReads<Reader: Sendable>: Sendable {
  private struct Batch: Sendable {
    var readers: [Reader]
    var due: Int  // The tick at which the readers time out.
  }

  private struct Asked: Sendable {
    var context: ReadContext
    var batches: [Batch]
    var time: Int  // The tick at which the read-index request was made.
  }

  private var unasked: [Batch] = []
  private var asked: [Asked] = []
  private var confirmed: [(index: UInt64, batches: [Batch])] = []
  private let member: UInt64
  private var requestNumber: UInt64
  private var term: UInt64 = 0
  private var isRetryDue = false

  init(member: UInt64, seed: UInt64) {
    self.member = member
    requestNumber = seed
  }

  mutating func add(_ readers: [Reader], due: Int) { unasked.append(Batch(readers: readers, due: due)) }

  /// The context of a new read-index request for all new readers; nil if there are none and no retry is due.
  mutating func ask(at now: Int, term: UInt64) -> ReadContext? {
    if term != self.term {
      // Ask again for all readers, because requests from an earlier term may never be answered.
      self.term = term
      requeueUnconfirmed()
    }
    if unasked.isEmpty, !isRetryDue { return nil }
    isRetryDue = false
    requestNumber &+= 1
    var context = Data(capacity: 16)
    for part in [member, requestNumber] { withUnsafeBytes(of: part.bigEndian) { context.append(contentsOf: $0) } }
    asked.append(Asked(context: context, batches: unasked, time: now))
    unasked = []
    return context
  }

  mutating func confirm(_ read: ReadState) {
    guard let position = asked.firstIndex(where: { $0.context == read.context }) else { return }
    confirmed.append((read.index, asked[...position].flatMap { $0.batches }))
    asked.removeFirst(position + 1)
  }

  /// - Returns: the readers whose index the state has reached.
  mutating func take(applied index: UInt64) -> [Reader] {
    if confirmed.isEmpty { return [] }
    let ready = confirmed.filter { $0.index <= index }
    if !ready.isEmpty { confirmed.removeAll { $0.index <= index } }
    // Use closures, because a key path into a generic type is built anew at each call.
    return ready.flatMap { $0.batches }.flatMap { $0.readers }
  }

  /// Returns reads that the leader hasn't confirmed to the queue, so that they are asked for again.
  mutating func requeueUnconfirmed() {
    unasked = asked.flatMap { $0.batches } + unasked
    asked = []
    isRetryDue = false
  }

  /// Makes the next `ask` retry if readers are still unconfirmed and the last request was made before `time`.
  mutating func repeatUnconfirmed(askedBefore time: Int) {
    asked.removeFirst(asked.prefix { $0.batches.isEmpty }.count)  // Drop leading requests that have no readers left.
    isRetryDue = asked.last.map { $0.time < time } ?? false
  }

  /// - Parameter all: whether to expire every reader, however new.
  /// - Returns: the readers that have waited too long.
  mutating func expire(at now: Int, all: Bool) -> [Reader] {
    var expired: [Reader] = []
    func takeExpired(_ batches: inout [Batch]) {
      expired += batches.filter { all || $0.due <= now }.flatMap { $0.readers }
      batches.removeAll { all || $0.due <= now }
    }
    takeExpired(&unasked)
    for index in asked.indices { takeExpired(&asked[index].batches) }
    for index in confirmed.indices { takeExpired(&confirmed[index].batches) }
    confirmed.removeAll(where: \.batches.isEmpty)
    return expired
  }
}
