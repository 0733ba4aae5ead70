import EtcdAPI
import GRPCWire
import Keyspace
import Testing

@testable import EtcdClient

@Suite("Explanations of failed calls")
struct ExplanationTests {
  private let read = CallFacts(
    method: RPCs.range.method, endpoint: "host:2379", user: nil, commandTimeout: .seconds(5))
  private let write = CallFacts(
    method: RPCs.put.method, endpoint: "host:2379", user: "ann", commandTimeout: .milliseconds(1500))

  @Test(
    "A deadline reported by the server is explained like the client's own, whatever its code",
    arguments: [GRPCStatus.Code.deadlineExceeded, .unknown, .unavailable])
  func deadlines(code: GRPCStatus.Code) {
    let error = EtcdError(GRPCStatus(code, "context deadline exceeded"), write)
    #expect(error.code == .deadlineExceeded)
    #expect(error.message == "no response from host:2379 within 1.5s")
    #expect(
      error.remedy
        == "check whether the write was applied before retrying; allow more time with --command-timeout")
  }

  @Test("A request that is too large for a proxy counts as too large, so that it is sent in parts")
  func tooLargeForProxy() {
    let status = GRPCStatus(.unknown, "413", origin: .local(.httpStatus(413), mayHaveBeenProcessed: false))
    #expect(EtcdError(status, write).isTooLarge)
  }

  @Test("After a broken connection, the error says whether a write may have been applied")
  func broken() {
    let status = GRPCStatus(
      .unavailable, "the connection was lost", origin: .local(.connectionClosed, mayHaveBeenProcessed: true))
    #expect(
      EtcdError(status, read).remedy == "try again, or list more members in --endpoints so that etch can fail over")
    #expect(EtcdError(status, write).remedy == "check whether the write was applied before retrying")
    #expect(EtcdError(status, write).cause == "the connection was lost")
  }

  @Test(
    "A learner's refusal is transient, whatever its code",
    arguments: [GRPCStatus.Code.unavailable, .failedPrecondition])
  func learner(code: GRPCStatus.Code) {
    #expect(EtcdError(GRPCStatus(code, EtcdError.notSupportedForLearner.message), write).code == .unavailable)
  }

  @Test("A write whose response is too large is reported as applied")
  func largeResponse() {
    let status = GRPCStatus(
      .resourceExhausted, "too large", origin: .local(.messageRefused, mayHaveBeenProcessed: true))
    #expect(EtcdError(status, read).message == EtcdError.responseTooLargeText)
    #expect(EtcdError(status, write).message.hasPrefix("the request was applied"))
  }

  @Test("etcd's messages are unchanged, with cause and remedy added")
  func texts() {
    for error in [
      EtcdError.noLeader, .timeout, .leaderChanged, .noSpace, .corrupt, .compacted, .futureRevision, .requestTooLarge,
      .tooManyOps, .leaseNotFound, .authNotEnabled, .invalidAuthToken, .memberNotEnoughStarted, .tooManyRequests,
      .stopped, .userEmpty, .authFailed, .permissionDenied, .timeoutDueToLeaderFailure, .timeoutDueToConnectionLost,
      .notSupportedForLearner,
    ] {
      let explained = EtcdError(GRPCStatus(.init(rawValue: error.code.rawValue)!, error.message), write)
      #expect(explained.message == error.message)
      #expect(explained.code == error.code)
      #expect(explained.cause != nil && explained.remedy != nil, "\(error.message)")
    }
  }

  @Test("The error for an unknown method names it")
  func unimplemented() {
    let error = EtcdError(GRPCStatus(.unimplemented, "unknown service etcdserverpb.KV"), read)
    #expect(error.cause == "host:2379 does not support /etcdserverpb.KV/Range")
  }

  @Test(
    "A server that refuses a call is not said to lack it", arguments: [EtcdError.streamWithOrder, .streamWithFilter])
  func refused(refusal: EtcdError) {
    #expect(EtcdError(GRPCStatus(.unimplemented, refusal.message), read).remedy == "omit --stream")
    #expect(EtcdError(GRPCStatus(.unimplemented, "etcdserver: this node takes no further members"), read).cause == nil)
  }

  @Test("Both of etcd's formats for a refused watch are parsed")
  func cancelReasons() {
    let plain = GRPCStatus(cancelReason: "etcdserver: permission denied")
    let printed = GRPCStatus(cancelReason: "rpc error: code = PermissionDenied desc = etcdserver: permission denied")
    #expect(plain == printed)
    #expect(plain.code == .permissionDenied)
    #expect(GRPCStatus(cancelReason: "").message == "the server refused the watch")
  }

  @Test("Durations are formatted in seconds")
  func durations() {
    #expect(Duration.seconds(5).secondsText == "5s")
    #expect(Duration.milliseconds(250).secondsText == "0.25s")
    #expect(Duration.milliseconds(1005).secondsText == "1.005s")
  }
}
