import EtcdAPI
import EtcdServer
import GRPCWire
import NIOCore

/// Admits only calls that this member can serve in its current role, like etcd's interceptors:
///
///                                  at a learner    while no leader is known
///     Status, serializable Range   served          served
///     Snapshot                     served          served
///     everything else              refused         decided by the service
///
/// Calls with `hasleader: true` (Go's `clientv3.WithRequireLeader`, which Kubernetes uses for watches) are refused
/// while the member lacks a leader (``RaftStatus/lacksLeader``), and their open streams end if it stays without one.
/// Otherwise a watch would wait for events at a member that receives none.
public final class AdmissionRouter: CallRouter {
  private let calls: any CallRouter
  private let node: EtcdNode

  public init(_ calls: any CallRouter, node: EtcdNode) {
    self.calls = calls
    self.node = node
  }

  public func hasService(_ name: String) -> Bool { calls.hasService(name) }

  public func open(_ call: ServerCall) -> (any CallReceiver)? {
    let raftStatus = node.raftStatus
    if raftStatus.isLearner, Self.pathsRefusedByLearner.contains(call.path) {
      call.finish(GRPCStatus(.notSupportedForLearner))
      return nil
    }
    let demandsLeader = call.metadata("hasleader") == "true"
    if demandsLeader, raftStatus.lacksLeader {
      call.finish(GRPCStatus(.noLeader))
      return nil
    }
    guard let receiver = calls.open(call) else { return nil }
    if let token = call.token { awaitLogin(of: token, for: call) }
    if demandsLeader, Self.streams.contains(call.path) { watchLeader(for: call) }
    let isRangeAtLearner = raftStatus.isLearner && call.path == RPCs.range.path
    return isRangeAtLearner ? LearnerRangeCall(call, receiver) : receiver
  }

  /// Holds back the client's messages until this member has applied the login that created the token.
  private func awaitLogin(of token: String, for call: ServerCall) {
    let bound = NIOLoopBound(call, eventLoop: call.eventLoop)
    call.isReceiving = false
    node.awaitLogin(of: token) { bound.run { $0.isReceiving = true } }
  }

  private static let pathsRefusedByLearner = Set(RPCs.all.map(\.path)).subtracting([
    RPCs.status.path, RPCs.range.path, RPCs.snapshot.path,
  ])
  private static let streams = Set(RPCs.all.filter { $0.streaming != .unary }.map(\.path))

  /// Checks at every election timeout if a leader is known, and ends the stream after three failures in a row. It
  /// waits that long because reconnecting costs a client more than an ordinary election does.
  private func watchLeader(for call: ServerCall, after earlierFailures: Int = 0) {
    let bound = NIOLoopBound(call, eventLoop: call.eventLoop)
    call.eventLoop.scheduleTask(in: TimeAmount(node.electionTimeout)) { [self] in
      if bound.value.hasEnded { return }
      let failures = node.raftStatus.leader == 0 ? earlierFailures + 1 : 0
      if failures == 3 {
        bound.value.abort(GRPCStatus(.noLeader))
      } else {
        watchLeader(for: bound.value, after: failures)
      }
    }
  }
}

/// A Range call at a learner, which lags behind and so answers only serializable reads.
private final class LearnerRangeCall: CallReceiver {
  private let call: ServerCall
  private let receiver: any CallReceiver

  init(_ call: ServerCall, _ receiver: any CallReceiver) {
    self.call = call
    self.receiver = receiver
  }

  func received(_ message: ByteBuffer) {
    if let request = try? RangeRequest(message), !request.serializable {
      call.finish(GRPCStatus(.notSupportedForLearner))
    } else {
      receiver.received(message)
    }
  }

  func receivedEnd() { receiver.receivedEnd() }
}
