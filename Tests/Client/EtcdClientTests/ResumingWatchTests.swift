import EtcdAPI
import Foundation
import GRPCWire
import NIOCore
import NIOPosix
import Synchronization
import TestSupport
import Testing

@testable import EtcdClient
@testable import ServerTestSupport

@Suite(.timeLimit(.minutes(1))) struct ResumingWatchTests {
  /// Like a proxy that has sent the watch to a frozen member, and all other calls to a working one.
  private final class Proxy: CallRouter, HTTPRouter {
    func hasService(_ name: String) -> Bool { true }
    func open(_ request: HTTPRequest, _ exchange: HTTPExchange) { exchange.end() }
    func open(_ call: ServerCall) -> (any CallReceiver)? { Responder(call) }
  }

  private final class Responder: CallReceiver {
    private let call: ServerCall

    init(_ call: ServerCall) { self.call = call }

    func received(_ message: ByteBuffer) {}

    func receivedEnd() {
      call.send(RangeResponse.with { $0.kvs = [.with { $0.value = Data(count: 10_000) }] }.encoded())
      call.finish()
    }
  }

  /// Waits for the request, because a client repeats a call that has ended before its request was sent.
  private final class StoppingWatch: CallReceiver {
    private let call: ServerCall

    init(_ call: ServerCall) { self.call = call }

    func received(_ message: ByteBuffer) {
      call.send(WatchResponse.with { $0.created = true }.encoded())
      call.finish(GRPCStatus(.unavailable, EtcdError.stopped.message))
    }

    func receivedEnd() {}
  }

  /// Ends its first watch after creating it, refuses the second like a learner of etcd 3.6, and holds later ones.
  private final class Members: CallRouter, HTTPRouter {
    let watchCount = Atomic(0)

    func hasService(_ name: String) -> Bool { true }
    func open(_ request: HTTPRequest, _ exchange: HTTPExchange) { exchange.end() }

    func open(_ call: ServerCall) -> (any CallReceiver)? {
      guard call.path == RPCs.watch.path else { return Responder(call) }
      switch watchCount.add(1, ordering: .relaxed).newValue {
      case 1: return StoppingWatch(call)
      case 2: call.finish(GRPCStatus(.failedPrecondition, EtcdError.notSupportedForLearner.message))
      default: break
      }
      return Responder(call)
    }
  }

  @Test("A watch resumes past a learner, whatever the code of its refusal")
  func learner() async throws {
    let members = Members()
    let listener = try await Listener.bind(
      .host("127.0.0.1", port: 0), calls: members, http: members, group: .singletonMultiThreadedEventLoopGroup)
    let watch = try await RemoteEtcd("127.0.0.1:\(listener.port!)").watch(WatchCreateRequest())
    let hasEnded = Atomic(false)
    let reader = Task {
      defer { hasEnded.store(true, ordering: .relaxed) }
      while try await watch.responses.next() != nil {}
    }
    try await eventually { members.watchCount.load(ordering: .relaxed) > 2 || hasEnded.load(ordering: .relaxed) }
    #expect(members.watchCount.load(ordering: .relaxed) > 2)
    reader.cancel()
    watch.cancel()
    await listener.shutDown(within: .zero)
  }

  @Test("A watch that gets no response times out, although other calls keep the connection busy")
  func busyConnection() async throws {
    let proxy = Proxy()
    let listener = try await Listener.bind(
      .host("127.0.0.1", port: 0), calls: proxy, http: proxy, group: .singletonMultiThreadedEventLoopGroup)
    let etcd = try RemoteEtcd("127.0.0.1:\(listener.port!)")
    _ = try await etcd.range(RangeRequest())
    let reader = Task { while !Task.isCancelled { _ = try await etcd.range(RangeRequest()) } }
    let error = await CommandTimeout.$current.withValue(.milliseconds(200)) {
      await failure { () async throws(EtcdError) in try await etcd.watch(WatchCreateRequest()) }
    }
    #expect(error?.code == .deadlineExceeded)
    reader.cancel()
    await listener.shutDown(within: .zero)
  }
}
