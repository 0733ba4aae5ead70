import EtcdAPI
import GRPCWire
import NIOCore
import NIOPosix
import SwiftProtobuf
import Synchronization
import TestSupport

/// Plays a server of another cluster with authentication, and records the calls that it gets.
final class RecordingServer: CallRouter, HTTPRouter {
  struct Call {
    var path: String
    var hasCredentials: Bool
  }

  private let port = FreePort.pick()
  private let recorded = Mutex<[Call]>([])
  private let header = Mutex<ResponseHeader?>(
    .with {
      $0.clusterID = 0xbad
      $0.memberID = 1
    })

  var url: String { "http://127.0.0.1:\(port)" }
  var calls: [Call] { recorded.withLock { $0 } }
  /// The calls with a password or a token.
  var leaks: Set<String> { Set(calls.filter(\.hasCredentials).map(\.path)) }

  static func run(_ body: (RecordingServer) async throws -> Void) async throws {
    let server = RecordingServer()
    try await server.serve { try await body(server) }
  }

  func serve(during body: () async throws -> Void) async throws {
    let listener = try await Listener.bind(
      .host("127.0.0.1", port: Int(port)), calls: self, http: self, group: .singletonMultiThreadedEventLoopGroup)
    defer { Task { await listener.shutDown(within: .zero) } }
    try await body()
  }

  /// - Parameter identity: nil to refuse every call without a login.
  func identify(as identity: ResponseHeader?) { header.withLock { $0 = identity } }

  func hasService(_ name: String) -> Bool { true }

  func open(_ call: ServerCall) -> (any CallReceiver)? {
    let hasCredentials = call.path == RPCs.authenticate.path || Self.hasToken(call.metadata)
    recorded.withLock { $0.append(Call(path: call.path, hasCredentials: hasCredentials)) }
    return Responder(call, header: header.withLock { $0 })
  }

  func open(_ request: HTTPRequest, _ exchange: HTTPExchange) {
    recorded.withLock { $0.append(Call(path: request.target, hasCredentials: Self.hasToken(request.headers))) }
    exchange.refuse(404, "not found")
  }

  private static func hasToken(_ fields: [(String, String)]) -> Bool {
    fields.contains { ["token", "authorization"].contains($0.0.lowercased()) }
  }

  private final class Responder: CallReceiver {
    private let call: ServerCall
    private let header: ResponseHeader?

    init(_ call: ServerCall, header: ResponseHeader?) {
      self.call = call
      self.header = header
    }

    func received(_ message: ByteBuffer) {
      // This refusal makes a client log in again.
      guard let header, !hasToken(call.metadata) else {
        return call.finish(GRPCStatus(.unauthenticated, "etcdserver: invalid auth token"))
      }
      // Every response has its header in the same field.
      call.send(keeping: try! StatusResponse.with { $0.header = header }.serializedBytes())
      call.finish()
    }

    func receivedEnd() {}
  }
}
