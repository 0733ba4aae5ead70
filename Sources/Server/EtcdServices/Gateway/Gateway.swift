import EtcdAPI
import GRPCWire
import JSONSyntax
import NIOCore
import Platform

/// Converts JSON requests below `/v3` into gRPC calls, and their responses into JSON, like etcd's grpc-gateway.
///
///     POST /v3/kv/range {"key":"Zm9v"}          ->  /etcdserverpb.KV/Range
///     {"header":{…},"kvs":[…],"count":"1"}      <-
///
///     POST /v3/watch {"create_request":{…}}     ->  /etcdserverpb.Watch/Watch
///     {"result":{…,"created":true}}             <-  a line for every message, until the client leaves
///     {"result":{…,"events":[…]}}
struct Gateway: Sendable {
  private let calls: any CallRouter
  private let monitoring: MonitorRouter?
  private let maxMessageSize: Int
  private static let methods: [String: EtcdMethod] = Dictionary(
    uniqueKeysWithValues: RPCs.all.flatMap { method in method.gatewayPaths.map { ("/v3" + $0, method) } })

  init(calls: any CallRouter, monitoring: MonitorRouter?, maxMessageSize: Int) {
    self.calls = calls
    self.monitoring = monitoring
    self.maxMessageSize = maxMessageSize
  }

  func open(_ request: HTTPRequest, path: String, _ answer: Answer) {
    guard let method = Self.methods[path] else {
      monitoring?.reportRefusal(of: request, because: "unknown path")
      return answer.refuse(404, "Not Found")
    }
    guard request.method == "POST" else {
      monitoring?.reportRefusal(of: request, because: "the method must be POST")
      return answer.refuse(405, "Method Not Allowed")
    }
    let gatewayCall = GatewayCall(method, answer)
    var timeout: Int64?
    if let timeoutText = request.header("grpc-timeout") {
      timeout = CallTimeout.decode(timeoutText)
      if timeout == nil {
        return gatewayCall.refuse(GRPCStatus(.invalidArgument, "invalid grpc-timeout: \(timeoutText)"))
      }
    }
    do throws(GRPCStatus) {
      let decoded = try withEnoughStack(for: request.body) { () throws(GRPCStatus) in
        try messages(in: request, for: method)
      }
      // Drop the client's certificate, because it must not identify a user through the gateway.
      var peer = request.peer
      peer.certificate = nil
      gatewayCall.run(
        ServerCall(
          path: method.path, metadata: Self.metadata(request), deadline: timeout.map { .now() + .nanoseconds($0) },
          peer: peer, eventLoop: answer.exchange.eventLoop, transport: gatewayCall),
        with: decoded, router: calls)
    } catch {
      let reason = error.code == .resourceExhausted ? "the request is too large" : "invalid JSON or base64"
      monitoring?.reportRefusal(of: request, because: reason)
      gatewayCall.refuse(error)
    }
  }

  /// Runs `decode` on a large stack if the body has enough brackets to be nested too deeply for the event loop's stack.
  private func withEnoughStack(
    for body: ByteBuffer, _ decode: () throws(GRPCStatus) -> [ByteBuffer]
  ) throws(GRPCStatus) -> [ByteBuffer] {
    if ThreadStack.isDefaultLarge { return try decode() }
    let bracketCount = body.withUnsafeReadableBytes { bytes in
      bytes.count { $0 == UInt8(ascii: "{") || $0 == UInt8(ascii: "[") }
    }
    if bracketCount <= 32 { return try decode() }
    return try ThreadStack.withLargeStack { Result(catching: decode) }.get()
  }

  /// Converts the body's JSON values to protobuf messages: all values if the client may stream, otherwise the first.
  /// An empty body yields no message for a client stream, and otherwise one empty message. Malformed text after the
  /// first value counts as the end of the body.
  private func messages(in request: HTTPRequest, for method: EtcdMethod) throws(GRPCStatus) -> [ByteBuffer] {
    var scanner = JSONScanner(Array(request.body.readableBytesView)[...])
    var messages: [ByteBuffer] = []
    let isClientStream = method.streaming == .both
    do throws(JSONError) {
      while let json = try scanner.next() {
        messages.append(ByteBuffer(bytes: try MessageFromJSON.encode(json, as: method.request)))
        if !isClientStream { break }
      }
    } catch {
      if messages.isEmpty { throw GRPCStatus(isClientStream ? .unknown : .invalidArgument, error.message) }
    }
    if messages.isEmpty, !isClientStream { messages = [ByteBuffer()] }
    if let tooLarge = messages.first(where: { $0.readableBytes > maxMessageSize }) {
      let sizes = "(\(tooLarge.readableBytes) vs. \(maxMessageSize))"
      throw GRPCStatus(.resourceExhausted, "grpc: received message larger than max \(sizes)")
    }
    return messages
  }

  /// The call's gRPC metadata: the `Authorization` header, and all `Grpc-Metadata-` headers without that prefix.
  private static func metadata(_ request: HTTPRequest) -> [(String, String)] {
    let prefix = "grpc-metadata-"
    return request.headers.compactMap { name, value in
      if name == "authorization" { return (name, value) }
      return name.hasPrefix(prefix) ? (String(name.dropFirst(prefix.count)), value) : nil
    }
  }
}
