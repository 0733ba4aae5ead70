import Dispatch
import EtcdAPI
import GRPCWire
import GoText
import NIOCore
import Platform

/// A call by the gateway, whose response becomes JSON. Used on its event loop only.
///
/// A unary call gets one JSON object: the response, or `{"error":…,"code":…,"message":…}`. A stream gets a line
/// `{"result":{…}}` for each message, followed by `{"error":{…}}` if it fails.
final class GatewayCall: CallTransport {
  private let method: EtcdMethod
  private let answer: Answer
  private var timer: Scheduled<Void>?
  /// The JSON response of a unary call.
  private var reply: ByteBuffer?
  private var hasBegun = false
  /// Tells the call's receiver that the call has ended.
  private var endCall: (GRPCStatus) -> Void = { _ in }
  /// The `send` and `finish` calls that wait while another thread converts a large message; nil at other times.
  private var backlog: [() -> Void]?

  /// Messages larger than this are converted on another thread, so that they don't block the event loop.
  private static let largeMessageSize = 64 << 10

  init(_ method: EtcdMethod, _ answer: Answer) {
    self.method = method
    self.answer = answer
  }

  /// Makes the call, with this object as its transport.
  func run(_ call: ServerCall, with messages: [ByteBuffer], router: any CallRouter) {
    let bound = NIOLoopBound(call, eventLoop: call.eventLoop)
    answer.exchange.onClosed = { bound.value.ended(GRPCStatus(.cancelled, "context canceled")) }
    answer.exchange.onWritable = { bound.value.becameWritable() }
    answer.exchange.onServerWillStop = { bound.value.serverWillStop() }
    endCall = { bound.value.ended($0) }
    guard call.open(router) else {
      return call.finish(GRPCStatus(.unimplemented, "unknown method \(method.name) for service \(method.service)"))
    }
    if let deadline = call.deadline, !call.hasEnded {
      let bound = NIOLoopBound(self, eventLoop: call.eventLoop)
      timer = call.eventLoop.scheduleTask(deadline: deadline) {
        bound.value.fail(GRPCStatus(.deadlineExceeded, "context deadline exceeded"))
      }
    }
    for message in messages { call.received(message) }
    call.receivedEnd()
  }

  /// The error response to an invalid request or a failed unary call.
  func refuse(_ status: GRPCStatus) {
    var text = JSONFromMessage()
    text.append("{\"error\":")
    text.append(GoValue.json(status.message))
    text.append(",\"code\":\(status.code.rawValue),\"message\":")
    text.append(GoValue.json(status.message))
    text.append("}")
    answer(status.code.httpStatus, [Self.contentType], ByteBuffer(bytes: text.text))
  }

  // MARK: CallTransport

  func respond(metadata: [(String, String)]) {}

  func send(_ message: UnsafeRawBufferPointer) -> Bool {
    send(keeping: Array(message), after: [])
  }

  /// Converts a message to JSON and writes it, in order. Returns false if the sender should wait before sending more.
  func send(keeping message: [UInt8], after head: [UInt8]) -> Bool {
    if backlog != nil {
      backlog?.append { [self] in _ = send(keeping: message, after: head) }
      return false
    }
    let method = method
    guard message.count > Self.largeMessageSize else { return write(Self.json(of: message, after: head, for: method)) }
    backlog = []
    let bound = NIOLoopBound(self, eventLoop: answer.exchange.eventLoop)
    DispatchQueue.global().async {
      // Claim only now, so that many watches of one large event don't all need their memory at once.
      let cost = ConversionCost(of: message, copiesMessage: !head.isEmpty)
      let json = MemoryBudget.process.claim(cost.memory).map { claim in
        withExtendedLifetime(claim) { Self.json(of: message, after: head, for: method, expectedSize: cost.textSize) }
      }
      bound.run { $0.finishConversion(with: json) }
    }
    return false
  }

  /// A unary response, or a line of a stream.
  private static func json(of message: [UInt8], after head: [UInt8], for method: EtcdMethod, expectedSize: Int = 0)
    -> ByteBuffer
  {
    let text = JSONFromMessage.text(
      of: head.isEmpty ? message : head + message, as: method.response, isStreamed: method.streaming != .unary,
      expectedSize: expectedSize)
    return ByteBuffer(bytes: text)
  }

  private func fail(_ status: GRPCStatus) {
    endCall(status)
    finish(status, metadata: [])
  }

  /// - Parameter json: nil if it doesn't fit in memory.
  private func finishConversion(with json: ByteBuffer?) {
    let steps = backlog.take() ?? []
    guard let json else {
      let mayHaveWritten = method.streaming == .unary && method.effect != .reads
      return fail(GRPCStatus(mayHaveWritten ? .noMemoryAfterWrite : .noMemoryForResponse))
    }
    _ = write(json)
    for step in steps { step() }
    // `send` has told the sender to wait. Let it continue, unless a step has started another conversion.
    if backlog == nil, answer.exchange.isWritable { answer.exchange.onWritable?() }
  }

  /// Writes a line of a stream, or saves a unary response for `finish`. Returns whether more can be sent now.
  private func write(_ json: ByteBuffer) -> Bool {
    guard method.streaming != .unary else {
      reply = json
      return true
    }
    if !hasBegun {
      hasBegun = true
      answer.begin(200, [Self.contentType, Self.grpcContentType])
    }
    answer.exchange.write(json)
    return answer.exchange.isWritable
  }

  func finish(_ status: GRPCStatus, metadata: [(String, String)]) {
    timer?.cancel()
    if backlog != nil {
      backlog?.append { [self] in finish(status, metadata: metadata) }
      return
    }
    if method.streaming == .unary {
      if status.code == .ok {
        answer(200, [Self.contentType, Self.grpcContentType], reply ?? ByteBuffer())
      } else {
        refuse(status)
      }
      return
    }
    if !hasBegun { answer.begin(status.code.httpStatus, [Self.contentType]) }
    if status.code != .ok { answer.exchange.write(ByteBuffer(bytes: Self.streamError(status))) }
    answer.exchange.end()
  }

  private static let contentType = ("content-type", "application/json")
  private static let grpcContentType = ("grpc-metadata-content-type", "application/grpc")

  private static func streamError(_ status: GRPCStatus) -> [UInt8] {
    let http = status.code.httpStatus
    var text = JSONFromMessage()
    text.append("{\"error\":{\"grpc_code\":\(status.code.rawValue),\"http_code\":\(http),\"message\":")
    text.append(GoValue.json(status.message))
    text.append(",\"http_status\":\"\(status.code.httpReason)\"}}")
    return text.text
  }
}

extension GRPCStatus.Code {
  /// The HTTP status for this code in grpc-gateway, with Go's name for it.
  private var http: (status: Int, reason: String) {
    switch self {
    case .ok: (200, "OK")
    case .cancelled: (408, "Request Timeout")
    case .invalidArgument, .failedPrecondition, .outOfRange: (400, "Bad Request")
    case .deadlineExceeded: (504, "Gateway Timeout")
    case .notFound: (404, "Not Found")
    case .alreadyExists, .aborted: (409, "Conflict")
    case .permissionDenied: (403, "Forbidden")
    case .unauthenticated: (401, "Unauthorized")
    case .resourceExhausted: (429, "Too Many Requests")
    case .unimplemented: (501, "Not Implemented")
    case .unavailable: (503, "Service Unavailable")
    case .unknown, .internal, .dataLoss: (500, "Internal Server Error")
    }
  }

  var httpStatus: Int { http.status }
  fileprivate var httpReason: String { http.reason }
}
