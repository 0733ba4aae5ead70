import EtcdAPI
import GRPCWire
import NIOCore
import NIOPosix
import Synchronization
import TestSupport
import Testing

@testable import EtcdClient
@testable import ServerTestSupport

@Suite(.timeLimit(.minutes(3))) struct RenewalStreamTests {
  /// Answers a renewal with the number of its stream as the TTL.
  private final class Server: CallRouter, HTTPRouter {
    enum Fault { case silence, expiredToken, endOfStream, denial }

    let memberID: UInt64
    let nextFault = Mutex<Fault?>(nil)
    /// Like a leader whose disk hangs.
    let isDeposed = Atomic(false)
    let streamCount = Atomic<Int64>(0)
    let halfClosedCount = Atomic<Int64>(0)

    init(memberID: UInt64) { self.memberID = memberID }

    func hasService(_ name: String) -> Bool { true }
    func open(_ request: HTTPRequest, _ exchange: HTTPExchange) { exchange.end() }

    func open(_ call: ServerCall) -> (any CallReceiver)? {
      let isRenewal = call.path == RPCs.leaseKeepAlive.path
      return Responder(call, number: isRenewal ? streamCount.add(1, ordering: .relaxed).newValue : nil, server: self)
    }

    var areAllHalfClosed: Bool { halfClosedCount.load(ordering: .relaxed) == streamCount.load(ordering: .relaxed) }
  }

  private final class Responder: CallReceiver {
    private let call: ServerCall
    private let number: Int64?
    private let server: Server

    init(_ call: ServerCall, number: Int64?, server: Server) {
      self.call = call
      self.number = number
      self.server = server
    }

    func received(_ message: ByteBuffer) {
      guard let number else {
        call.send(MemberListResponse.with { $0.members = [.with { $0.id = server.memberID }] }.encoded())
        return
      }
      if server.isDeposed.load(ordering: .relaxed) { return call.finish(GRPCStatus(.unknown, "not a primary lessor")) }
      switch server.nextFault.withLock({ $0.take() }) {
      case .silence: break
      case .expiredToken: call.finish(GRPCStatus(.unauthenticated, EtcdError.invalidAuthToken.message))
      case .endOfStream: call.finish()
      case .denial: call.finish(GRPCStatus(.permissionDenied, EtcdError.permissionDenied.message))
      case nil:
        var response = LeaseKeepAliveResponse()
        response.id = try! LeaseKeepAliveRequest(serializedBytes: Array(buffer: message)).id
        response.ttl = number
        call.send(response.encoded())
      }
    }

    func receivedEnd() {
      if number != nil { server.halfClosedCount.add(1, ordering: .relaxed) }
      call.finish()
    }
  }

  private func withServer(memberID: UInt64 = 1, _ body: (RemoteEtcd, Server, Listener) async throws -> Void)
    async throws
  {
    let server = Server(memberID: memberID)
    let listener = try await Listener.bind(
      .host("127.0.0.1", port: 0), calls: server, http: server, group: .singletonMultiThreadedEventLoopGroup)
    try await body(try RemoteEtcd("127.0.0.1:\(listener.port!)"), server, listener)
    await listener.shutDown(within: .zero)
  }

  private func streamOfRenewal(on etcd: RemoteEtcd, lease: Int64 = 7) async throws(EtcdError) -> Int64 {
    let response = try await etcd.leaseKeepAlive(.with { $0.id = lease })
    #expect(response.id == lease)
    return response.ttl
  }

  @Test("All leases share one stream, which is half-closed when the last of them is done")
  func sharing() async throws {
    try await withServer { etcd, server, _ in
      try await etcd.keepingRenewalStream {
        try await etcd.keepingRenewalStream { _ = try await streamOfRenewal(on: etcd) }
        let renewals = (0..<200).map { number in Task { try await streamOfRenewal(on: etcd, lease: Int64(number / 2)) }
        }
        for renewal in renewals { #expect(try await renewal.value == 1) }
      }
      for number: Int64 in [2, 3] { #expect(try await streamOfRenewal(on: etcd) == number) }
      try await eventually { server.areAllHalfClosed }
    }
  }

  @Test("Even the first renewal succeeds while the server refuses new calls")
  func stoppingServer() async throws {
    try await withServer { etcd, server, listener in
      _ = try await etcd.memberList(MemberListRequest())
      try await etcd.keepingRenewalStream {
        try await eventually { server.streamCount.load(ordering: .relaxed) == 1 }
        Task { await listener.shutDown(within: testTimeout) }
        try await eventually { etcd.connector.live == nil }
        #expect(try await streamOfRenewal(on: etcd) == 1)
      }
    }
  }

  @Test("A stream that ends is replaced without an error, and one that times out is not used again")
  func faults() async throws {
    try await withServer { etcd, server, _ in
      try await etcd.keepingRenewalStream { () async throws in
        for (number, fault) in zip(Int64(1)..., [nil, Server.Fault.expiredToken, .endOfStream]) {
          server.nextFault.withLock { $0 = fault }
          #expect(try await streamOfRenewal(on: etcd) == number)
        }
        server.nextFault.withLock { $0 = .silence }
        let error = await CommandTimeout.$current.withValue(.milliseconds(200)) {
          await failure { () async throws(EtcdError) in try await streamOfRenewal(on: etcd) }
        }
        #expect(error?.code == .deadlineExceeded)
        server.nextFault.withLock { $0 = nil }
        #expect(try await streamOfRenewal(on: etcd) == 4)
      }
    }
  }

  @Test("After a renewal has failed, the next one goes to another member")
  func failover() async throws {
    try await withServer { _, first, firstListener in
      try await withServer { _, second, secondListener in
        let etcd = try RemoteEtcd("127.0.0.1:\(firstListener.port!)", "127.0.0.1:\(secondListener.port!)")
        try await etcd.keepingRenewalStream { () async throws in
          _ = try await streamOfRenewal(on: etcd)
          let (used, other) = etcd.connector.live?.index == 0 ? (first, second) : (second, first)
          used.isDeposed.store(true, ordering: .relaxed)
          let error = await failure { () async throws(EtcdError) in try await streamOfRenewal(on: etcd) }
          #expect(error?.message == "not a primary lessor")
          _ = try await streamOfRenewal(on: etcd)
          #expect(other.streamCount.load(ordering: .relaxed) == 1)
        }
      }
    }
  }

  @Test("etcd's gRPC proxy gets a stream for each renewal")
  func proxy() async throws {
    try await withServer(memberID: 0) { etcd, server, _ in
      try await etcd.keepingRenewalStream {
        _ = try await streamOfRenewal(on: etcd)
        try await eventually { server.areAllHalfClosed }
        for number: Int64 in [2, 3] { #expect(try await streamOfRenewal(on: etcd) == number) }
      }
    }
  }

  @Test("A denied renewal is no reason to leave the member")
  func denial() async throws {
    try await withServer { _, first, firstListener in
      try await withServer { _, second, secondListener in
        let etcd = try RemoteEtcd("127.0.0.1:\(firstListener.port!)", "127.0.0.1:\(secondListener.port!)")
        for server in [first, second] { server.nextFault.withLock { $0 = .denial } }
        let error = await failure { () async throws(EtcdError) in try await streamOfRenewal(on: etcd) }
        #expect(error?.code == .permissionDenied && etcd.connector.live != nil)
      }
    }
  }
}
