import EtcdAPI
import Raft

/// One member's part in replication. Events go in; effects come out, in the order in which to carry them out.
///
///     propose, read, receive, tick …  ->  [ Replica ]  ->  next(): install, send, write, apply, answer, refuse
///                                                            `- each call reports that the previous effect is done
///
/// A replica does no I/O and doesn't interpret requests. Its driver (the server, fault lab or simulation) does both.
/// `Request` identifies a caller that waits for an entry to be applied, and `Reader` a linearizable read.
public struct Replica<Request: Identifiable & Sendable, Reader: Sendable>: Sendable where Request.ID == UInt64 {
  public internal(set) var raft: Raft
  let timeouts: Timeouts

  /// Ticks since the start, and since a leader was last known.
  var now = 0
  var leaderlessTicks = 0
  /// The tick until which etcd would still follow a leader that this member knows to be lost.
  var lostLeaderExpiry = 0
  var requests = PendingRequests<Request>()
  var reads: PendingReads<Reader>
  private var retention: LogRetention
  /// Other members' proposals that arrived while no leader could take them. They are retried later, because Raft would
  /// drop them silently and leave the clients of etcd members waiting until they time out.
  var heldPeerProposals: [RaftMessage] = []
  /// Refusals not yet returned as effects.
  var refusals: [Effect] = []

  private var steps: [Step] = []
  private var position = 0  // The index of the next step. The driver is carrying out the one before it.

  /// An effect for the driver to carry out.
  public enum Effect: Sendable {
    /// Make a snapshot durable and replace the state by it.
    case install(RaftSnapshot)
    case send([RaftMessage])
    /// Write to the log. The first entry may replace entries written before. Unless `needsSync` is set, the write may
    /// wait for the next one.
    case write([RaftEntry], RaftHardState?, needsSync: Bool)
    case apply([Committed])
    /// Answer these readers; the state is recent enough.
    case answer([Reader])
    case refuse([Request], Refusal)
    case refuseReads([Reader], Refusal)
  }

  /// A committed entry.
  public struct Committed: Sendable {
    public var entry: RaftEntry
    /// The request for the entry, if this member proposed it as leader. For entries forwarded to a leader, see
    /// ``Replica/takeForwarded(_:)``.
    public var request: Request?
  }

  private struct Step: Sendable {
    var effect: Effect
    /// What to report to Raft once the driver has carried out the effect.
    var report = Report.nothing

    enum Report: Sendable {
      case nothing
      case written(ticket: UInt64)
      case applied([RaftEntry])
    }
  }

  /// - Parameter seed: the start of the numbering of read-index requests, so that they differ from an earlier run's.
  public init(_ raft: Raft, timeouts: Timeouts, seed: UInt64, retention: LogRetention = LogRetention()) {
    self.raft = raft
    self.retention = retention
    self.timeouts = timeouts
    reads = PendingReads(member: raft.id, seed: seed)
  }

  /// The next effect; nil if there is none for now. Calling it reports that the previous effect is done.
  public mutating func next() -> Effect? {
    if position > 0 {
      switch steps[position - 1].report {
      case .nothing: break
      case .written(let ticket): raft.persisted(ticket)
      case .applied(let entries):
        raft.applied(to: entries.last!.index)
        refuse(requests.takeForwarded(before: entries.last!.term), .leaderFailed)
        if let index = retention.applied(entries, needed: raft.lowestNeededIndex) { raft.compact(to: index) }
      }
    }
    if position == steps.count {
      position = 0
      steps = makeNextSteps()
      if steps.isEmpty { return nil }
    }
    position += 1
    return steps[position - 1].effect
  }

  /// Drops the remaining effects, including the current one.
  /// - Returns: the requests and readers that waited for them.
  mutating func dropSteps() -> (requests: [Request], readers: [Reader]) {
    defer {
      steps = []
      position = 0
      refusals = []
    }
    var dropped: (requests: [Request], readers: [Reader]) = ([], [])
    for effect in steps.dropFirst(max(position - 1, 0)).map(\.effect) + refusals {
      switch effect {
      case .apply(let committed): dropped.requests += committed.compactMap(\.request)
      case .refuse(let requests, _): dropped.requests += requests
      case .answer(let readers), .refuseReads(let readers, _): dropped.readers += readers
      case .install, .send, .write: break
      }
    }
    return dropped
  }

  private mutating func makeNextSteps() -> [Step] {
    proposeHeld()
    askForReads()
    var steps: [Step] = []
    if let ready = raft.ready() {
      if let snapshot = ready.snapshot {
        refuse(requests.forget(through: snapshot.metadata.index), .unknown)
        steps.append(Step(effect: .install(snapshot)))
      }
      if !ready.messages.isEmpty { steps.append(Step(effect: .send(ready.messages))) }
      if let ticket = ready.ticket {
        let write = Effect.write(ready.entries, ready.hardState, needsSync: ready.needsSync)
        steps.append(Step(effect: write, report: .written(ticket: ticket)))
      }
      if !ready.messagesAfterWrite.isEmpty { steps.append(Step(effect: .send(ready.messagesAfterWrite))) }
      if !ready.committed.isEmpty {
        let committed = ready.committed.map { Committed(entry: $0, request: takeRequest(for: $0)) }
        steps.append(Step(effect: .apply(committed), report: .applied(ready.committed)))
      }
      for read in ready.reads { reads.confirm(read) }
    }
    let readers = reads.take(applied: raft.applied)
    if !readers.isEmpty { steps.append(Step(effect: .answer(readers))) }
    steps += refusals.map { Step(effect: $0) }
    refusals = []
    return steps
  }

  /// Applies a committed membership change to Raft. Don't call this for a change that the state machine refused.
  public mutating func change(_ change: RaftConfChange) throws(MembershipError) {
    _ = try raft.apply(RaftConfChangeV2(change))
  }
}

/// Time limits in ticks.
public struct Timeouts: Sendable {
  /// How long to wait for a request to be applied or a read to be confirmed.
  public var request: Int
  /// How long to wait for a leader. After that, requests that need a leader are refused immediately.
  public var leaderless: Int
  /// How long to wait for the leader to confirm a read before asking again.
  public var confirmation: Int

  public init(request: Int, leaderless: Int, confirmation: Int) {
    self.request = request
    self.leaderless = leaderless
    self.confirmation = confirmation
  }
}

/// Why a request or a read failed.
public enum Refusal: Error, Sendable, Equatable {
  /// No leader has been known for some time. The request had no effect.
  case noLeader
  /// Another leader has replaced the request's entry. The request had no effect.
  case lost
  /// The request timed out, or its outcome can't be determined. It may have had an effect, or may still have one.
  case unknown
  /// The request was forwarded to a leader that has since failed, and isn't among the entries which that leader
  /// committed. It may still reach the next leader by another route.
  case leaderFailed
  /// Too many bytes are waiting to be committed. The request had no effect.
  case tooMany
  /// The membership change would leave no voter. It had no effect.
  case impossible
  /// This member is no longer part of the cluster. The request had no effect.
  case removed
}
