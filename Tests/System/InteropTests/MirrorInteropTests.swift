import EtcdAPI
import EtcdClient
import Foundation
import GRPCWire
import NIOCore
import NIOPosix
import Synchronization
import TestSupport
import Testing

@testable import GRPCTestSupport
@testable import ServerTestSupport

@Suite(.needsEtcd35, .timeLimit(.minutes(3))) struct MirrorInteropTests {
  /// Forwards unary calls. Like a follower whose disk stalls, it lets one transaction time out, and forwards it later.
  private final class StallingMember: CallRouter, HTTPRouter {
    typealias Request = (path: String, metadata: [(String, String)], message: ByteBuffer)

    let stallsNext = Atomic(false)
    private let leader: GRPCConnection
    private let held = Mutex<Request?>(nil)

    init(before leader: GRPCConnection) { self.leader = leader }

    func hasService(_ name: String) -> Bool { true }
    func open(_ request: HTTPRequest, _ exchange: HTTPExchange) { exchange.end() }
    func open(_ call: ServerCall) -> (any CallReceiver)? { Forwarder(call, of: self) }

    func recover() async throws { _ = try await forward(try #require(held.withLock { $0 })) }

    func respond(to request: Request) async throws -> ByteBuffer {
      let isWrite = request.path == RPCs.txn.path && request.message.readableBytes > 0
      guard isWrite, stallsNext.exchange(false, ordering: .relaxed) else { return try await forward(request) }
      held.withLock { $0 = request }
      throw GRPCStatus(.unavailable, EtcdError.timeout.message)
    }

    private func forward(_ request: Request) async throws -> ByteBuffer {
      try await leader.unary(path: request.path, metadata: request.metadata, message: request.message)
    }
  }

  private final class Forwarder: CallReceiver {
    private let call: ServerCall
    private let member: StallingMember

    init(_ call: ServerCall, of member: StallingMember) {
      self.call = call
      self.member = member
    }

    func received(_ message: ByteBuffer) {
      let request = (path: call.path, metadata: call.metadata.filter { $0.0 == "token" }, message: message)
      let response = call.eventLoop.makeFutureWithTask { [member] in try await member.respond(to: request) }
      response.assumeIsolated().whenComplete { [call] result in
        do {
          call.send(try result.get())
          call.finish()
        } catch {
          call.finish(error as? GRPCStatus ?? GRPCStatus(.unknown, "\(error)"))
        }
      }
    }

    func receivedEnd() {}
  }

  @Test(
    "A mirror names the keys that a late write has undone, even as a user who may only write",
    arguments: [nil, SIGTERM])
  func lateWrite(signal: Int32?) async throws {
    let (source, destination) = (try await RealEtcd.start(), try await RealEtcd.start())
    let setup = """
      user add root:secret
      user add mirror:secret
      role add writer
      role grant-permission writer write --prefix /
      user grant-role mirror writer
      auth enable
      """
    try #require(try await destination.etch(input: setup).status == 0)
    let member = StallingMember(before: try await connect(to: Int(destination.clientPort)))
    let listener = try await Listener.bind(
      .host("127.0.0.1", port: 0), calls: member, http: member, group: .singletonMultiThreadedEventLoopGroup)
    let writer = try RemoteEtcd(source.clientURL)
    func awaitCopy(_ expected: String) async throws {
      var copy = ""
      try await eventually(within: .seconds(60), every: .milliseconds(100), orElse: "the destination has \(copy)") {
        copy = try await destination.etcdctl("--user", "root:secret", "get", "--prefix", "/").text
        return copy == expected
      }
    }

    _ = try await writer.put(PutRequest("/c", "0"))
    let mirror = try Conversation(
      Program.etch,
      ["--endpoints", source.clientURL, "make-mirror", "127.0.0.1:\(listener.port!)", "--dest-user", "mirror:secret"])
    try await awaitCopy("/c\n0\n")
    member.stallsNext.store(true, ordering: .relaxed)
    _ = try await writer.txn(TxnRequest([.put("/a", "1"), .put("/b", "1"), .delete("/c")]))
    _ = try await writer.txn(TxnRequest([.put("/a", "2"), .delete("/b"), .put("/c", "2")]))
    try await awaitCopy("/a\n2\n/c\n2\n")
    try await member.recover()
    let ending = try mirror.end(by: signal)
    #expect(ending.status == 1 && ending.errorText.contains("these keys: /a /b /c\n"), "\(ending)")
    try await awaitCopy("/a\n1\n/b\n1\n")
    await listener.shutDown(within: .zero)
  }
}
