import EtcdAPI
import Raft

/// The events that a replica handles.
extension Replica {
  /// Proposes entries, each with its request. Without a leader they wait for one.
  public mutating func propose(_ entries: [RaftEntry], for new: [Request]) {
    propose(entries, for: new, due: now + timeouts.request)
  }

  private mutating func propose(_ entries: [RaftEntry], for new: [Request], due: Int) {
    do throws(ProposalError) {
      if let place = try raft.propose(entries) {
        let replaced = requests.place(new, at: place, due: due)
        refuse(replaced, .unknown)  // Not `.lost`, because other members may still commit the replaced entries.
      } else {
        requests.forward(new, in: raft.term, due: due)
      }
    } catch {
      switch error {
      case .noLeader where leaderlessTicks >= timeouts.leaderless: refuse(new, .noLeader)
      case .noLeader, .transferring, .membershipChanging: requests.hold(entries, for: new, due: due)
      case .tooMuchUncommitted: refuse(new, .tooMany)
      case .removed: refuse(new, .removed)
      case .impossibleChange where new.count > 1:  // Retry one by one, to refuse only the invalid change.
        for (entry, request) in zip(entries, new) { propose([entry], for: [request], due: due) }
      case .impossibleChange: refuse(new, .impossible)
      }
    }
  }

  /// Retries held requests and other members' held proposals. Each request is proposed separately, so that a membership
  /// change that must keep waiting doesn't block the rest.
  mutating func proposeHeld() {
    guard raft.leader != 0 else { return }
    for (entry, request, due) in requests.takeHeld() { propose([entry], for: [request], due: due) }
    guard raft.transferee == 0, !heldPeerProposals.isEmpty else { return }
    for var message in heldPeerProposals {
      // Make this member the sender. The original sender may now lead, and Raft never forwards a proposal back.
      message.from = raft.id
      raft.step(message)
    }
    heldPeerProposals = []
  }

  /// Starts linearizable reads. They are answered once the state includes every write acknowledged before this call.
  public mutating func read(_ new: [Reader]) {
    if raft.leader == 0 && leaderlessTicks >= timeouts.leaderless {
      refusals.append(.refuseReads(new, .noLeader))
    } else {
      reads.add(new, due: now + timeouts.request)
    }
  }

  public mutating func receive(_ message: RaftMessage) {
    // Hold a peer's proposal while no leader can take it, because Raft would drop it silently.
    if message.type == .msgProp, raft.leader == 0 || raft.transferee != 0 { return heldPeerProposals.append(message) }
    raft.step(message)
    if raft.leader != 0 { leaderlessTicks = 0 }
  }

  /// Advances time by one tick, etcd's heartbeat interval.
  public mutating func tick() {
    now += 1
    raft.tick()
    leaderlessTicks = raft.leader == 0 ? leaderlessTicks + 1 : 0
    let isLeaderless = leaderlessTicks >= timeouts.leaderless
    refuse(requests.expire(at: now), .unknown)
    if isLeaderless {
      refuse(requests.takeHeld().map(\.request), .noLeader)
      heldPeerProposals = []
    }
    let unanswered = reads.expire(at: now, all: isLeaderless)
    if !unanswered.isEmpty { refusals.append(.refuseReads(unanswered, isLeaderless ? .noLeader : .unknown)) }
    reads.repeatUnconfirmed(askedBefore: now - timeouts.confirmation)
  }

  // MARK: Reports from the transport

  public mutating func reportUnreachable(_ member: UInt64) { raft.reportUnreachable(member) }

  /// Reports that a member's process ended. If it led, an election follows soon.
  public mutating func reportLost(_ member: UInt64) {
    raft.reportUnreachable(member)
    if raft.leader == member { lostLeaderExpiry = now + raft.settings.electionTicks }
    raft.suspectLeader(member)
  }

  /// Whether the leader's process has ended less than an election timeout ago. etcd notices that only after the timeout.
  public var hasJustLostLeader: Bool { now < lostLeaderExpiry }

  public mutating func reportSnapshot(to member: UInt64, isDelivered: Bool) {
    raft.reportSnapshot(to: member, isDelivered: isDelivered)
  }

  // MARK: Requests

  /// Looks for a leader after a start. A sole voter becomes leader at once; others ask for pre-votes without waiting
  /// for an election timeout.
  public mutating func start() {
    if raft.voters == [raft.id] {
      raft.campaign()
    } else if raft.settings.hasPreVote {
      // Shorten the first election timeout. `suspectLeader` does that when passed the current leader, still 0 (none).
      raft.suspectLeader(0)
    }
  }

  /// Removes and returns all pending requests and readers, for a member that is stopping.
  public mutating func abandon() -> (requests: [Request], readers: [Reader]) {
    defer {
      requests = PendingRequests()
      reads = PendingReads(member: raft.id, seed: 0)
    }
    let dropped = dropSteps()
    return (dropped.requests + requests.expire(at: .max), dropped.readers + reads.expire(at: .max, all: true))
  }

  public mutating func transferLeadership(to member: UInt64) { raft.transferLeadership(to: member) }

  /// The request that this member forwarded to a leader with this ID, if it still waits.
  public func forwardedRequest(_ id: UInt64) -> Request? { requests.forwardedRequest(id) }

  /// Removes the request for an entry that this member forwarded to a leader, by the ID in the entry.
  public mutating func takeForwarded(_ id: UInt64) -> Request? { requests.takeForwarded(id) }

  // MARK: Helpers

  mutating func refuse(_ refused: [Request], _ reason: Refusal) {
    if !refused.isEmpty { refusals.append(.refuse(refused, reason)) }
  }

  mutating func takeRequest(for entry: RaftEntry) -> Request? {
    switch requests.take(entry.index, term: entry.term) {
    case .none: return nil
    case .request(let request): return request
    case .lost(let request):
      refuse([request], .lost)
      return nil
    }
  }

  /// Asks the leader to confirm all waiting reads at once.
  mutating func askForReads() {
    guard raft.leader != 0, let context = reads.ask(at: now, term: raft.term) else { return }
    do throws(ProposalError) { try raft.read(context) } catch { reads.requeueUnconfirmed() }
  }
}
